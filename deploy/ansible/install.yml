# From bare Debian hosts to a healthy cluster. It restarts no broker, so hosts are set up side by side.
# It restarts members of ZooKeeper only if one has a certificate that lacks its address.
- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Install Tidemark
  hosts: zookeeper:brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Require a mode that the autopilot has
      ansible.builtin.assert:
        that: tidemark_initial_mode in ['off', 'advise', 'repair', 'on']
        fail_msg: tidemark_autopilot_initial_mode must be off, advise, repair or on, not "{{ tidemark_initial_mode }}"
        quiet: true

    - name: Require the keytab
      ansible.builtin.import_role: {name: tidemark, tasks_from: require-keytab}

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
  hosts: brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Find out whether the cluster is new
      ansible.builtin.import_role: {name: tidemark, tasks_from: new-cluster}

    - name: Set up
      ansible.builtin.import_role: {name: tidemark, tasks_from: main}

- name: Check the cluster, and initialize its autopilot and its store
  hosts: "{{ (groups.brokers | default([]) | reject('in', groups.brokers_gone | default([])) | list)[:1] }}"
  become: true
  roles: [common]
  tasks:
    - name: Wait until the cluster is healthy
      ansible.builtin.command: "{{ tidemark_admin }} cluster health --wait-healthy --timeout {{ tidemark_gate_timeout }}"
      changed_when: false

    - name: Initialize the autopilot
      ansible.builtin.import_role: {name: tidemark, tasks_from: initial-mode}

    - name: Initialize the store
      ansible.builtin.import_role: {name: tidemark, tasks_from: tier-init}

- name: Set up Prometheus
  hosts: monitoring
  become: true
  any_errors_fatal: true
  roles: [monitoring]
