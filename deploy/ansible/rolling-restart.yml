# Restarts every broker, one at a time.
- name: Determine the broker restart order
  hosts: brokers
  become: true
  any_errors_fatal: true
  tasks:
    - name: Order
      ansible.builtin.import_role: {name: tidemark, tasks_from: order}

- name: Restart the brokers
  hosts: brokers_down:brokers_unfinished:brokers
  serial: 1
  become: true
  tasks:
    - name: Restart
      ansible.builtin.import_role: {name: tidemark, tasks_from: restart}
      vars:
        restart_all: true
