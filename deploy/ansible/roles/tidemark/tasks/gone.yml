- name: Note that the host cannot be reached
  ansible.builtin.group_by:
    key: brokers_unreachable
  changed_when: false

# Repeated, since a report lacks the findings of a controller that is new or late. A host that is not gone fails in the next play.
- name: Check whether the autopilot has emptied the broker
  ansible.builtin.command: "{{ tidemark_admin }} cluster health -o json"
  delegate_to: "{{ groups.brokers | reject('in', groups.brokers_unreachable) | first | default(inventory_hostname) }}"
  become: true
  register: emptied
  failed_when: >-
    tidemark_broker_id | string not in (emptied.stdout | default('{}', true) | from_json).warnings | default([])
    | selectattr('kind', '==', 'broker-gone') | map(attribute='subject')
  until: emptied is not failed
  retries: 3
  delay: 3
  ignore_errors: true
  ignore_unreachable: true
  changed_when: false
  check_mode: false

- name: Skip the broker
  when: emptied is reachable and emptied is not failed
  block:
    - name: Note that the broker is gone
      ansible.builtin.group_by:
        key: brokers_gone
      changed_when: false

    - name: Warn of the broker
      ansible.builtin.debug:
        msg: "WARNING: {{ inventory_hostname }} is gone and has no replicas, so it is skipped. decommission.yml retires it."
