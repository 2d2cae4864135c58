# Applies the inventory's settings, one host at a time. Restarts only what runs with older files than its host has.
- name: Configure ZooKeeper
  hosts: zookeeper
  become: true
  any_errors_fatal: true
  tasks:
    - name: Prepare
      ansible.builtin.import_role: {name: zookeeper, tasks_from: prepare}

    - name: Change and restart each member
      ansible.builtin.include_role: {name: zookeeper, tasks_from: roll}
      vars:
        before_restart: configure

- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Determine the broker restart order
  hosts: brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Require the keytab
      ansible.builtin.import_role: {name: tidemark, tasks_from: require-keytab}

    - name: Order
      ansible.builtin.import_role: {name: tidemark, tasks_from: order}

- name: Configure the brokers
  hosts: brokers_down:brokers_unfinished:brokers:!brokers_gone
  serial: 1
  become: true
  tasks:
    - name: Configure
      ansible.builtin.import_role: {name: tidemark, tasks_from: configure}

    - name: Restart
      ansible.builtin.import_role: {name: tidemark, tasks_from: restart}

- name: Initialize the store
  hosts: "{{ (groups.brokers | default([]) | reject('in', groups.brokers_gone | default([])) | list)[:1] }}"
  become: true
  tasks:
    - name: Initialize
      ansible.builtin.import_role: {name: tidemark, tasks_from: tier-init}
      vars:
        store_may_be_down: true
