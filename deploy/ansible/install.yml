# From bare Debian hosts to a healthy cluster. It restarts no broker and no member of ZooKeeper, so hosts are set up side by side.
- name: Install Tidemark
  hosts: zookeeper:brokers
  become: true
  any_errors_fatal: true
  tasks:
    - name: Install the secrets
      ansible.builtin.import_role: {name: common, tasks_from: secrets}

    - name: Install
      ansible.builtin.import_role: {name: common, tasks_from: install}

- name: Set up ZooKeeper
  hosts: zookeeper
  become: true
  any_errors_fatal: true
  roles: [zookeeper]

- name: Set up the brokers
  hosts: brokers
  become: true
  any_errors_fatal: true
  roles: [tidemark]

- name: Initialize the store
  hosts: brokers[0]
  become: true
  tasks:
    - name: Initialize
      ansible.builtin.import_role: {name: tidemark, tasks_from: tier-init}

- name: Set up Prometheus
  hosts: monitoring
  become: true
  any_errors_fatal: true
  roles: [monitoring]
