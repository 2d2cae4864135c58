# Restarts every broker, one at a time.
- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Determine the broker restart order
  hosts: brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Order
      ansible.builtin.import_role: {name: tidemark, tasks_from: order}

- name: Restart the brokers
  hosts: brokers_down:brokers_unfinished:brokers:!brokers_gone
  serial: 1
  become: true
  tasks:
    - name: Restart
      ansible.builtin.import_role: {name: tidemark, tasks_from: restart}
      vars:
        restart_all: true
