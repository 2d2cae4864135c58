# Imported by the other playbooks; changes nothing. Fills the group brokers_gone, which they skip: the hosts that cannot be reached, and
# whose brokers the autopilot has emptied. A host that can be reached is never skipped, since the playbook may be what repairs it.
- name: Find the brokers that are gone
  hosts: brokers:!brokers_gone
  tasks:
    - name: Connect
      ansible.builtin.raw: "true"
      register: connected
      ignore_unreachable: true
      changed_when: false
      check_mode: false

    - name: Ask the cluster about a host that cannot be reached
      ansible.builtin.include_role: {name: tidemark, tasks_from: gone}
      when: connected is unreachable
