# Brings all hosts to tidemark_version, one at a time: brokers, then ZooKeeper.
- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Copy the version to all hosts
  hosts: zookeeper:brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Install the packages
      ansible.builtin.import_role: {name: common, tasks_from: packages}
      when: not rolling_back | default(false)

    - name: Copy
      ansible.builtin.import_role: {name: common, tasks_from: stage}
      when: not rolling_back | default(false)

    - name: Show the version
      ansible.builtin.debug:
        msg: the host is to run {{ tidemark_release }}

    - name: Require a Java that runs the version
      ansible.builtin.command: "{{ tidemark_release }}/bin/tidemark --version"
      environment: {TIDEMARK_ARCHIVE: "off"}
      changed_when: false

    - name: Validate the broker's settings with the new version
      ansible.builtin.command: "{{ tidemark_release }}/bin/tidemark-server --check-config --config /etc/tidemark/server.properties"
      changed_when: false
      when: "'brokers' in group_names"

# Before any link is switched, since a broker and a member may share a host.
- name: Prepare ZooKeeper
  hosts: zookeeper
  become: true
  any_errors_fatal: true
  tasks:
    - name: Prepare
      ansible.builtin.import_role: {name: zookeeper, tasks_from: prepare}

- name: Prepare the brokers
  hosts: brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  tasks:
    - name: Order
      ansible.builtin.import_role: {name: tidemark, tasks_from: order}

    - name: Prepare for a version without the autopilot
      ansible.builtin.include_role: {name: tidemark, tasks_from: stop-autopilot}
      when: inventory_hostname == ansible_play_hosts[0] and not ansible_check_mode

- name: Switch the brokers
  hosts: brokers_down:brokers_unfinished:brokers:!brokers_gone
  serial: 1
  become: true
  tasks:
    - name: Switch
      ansible.builtin.import_role: {name: common, tasks_from: switch}

    - name: Restart
      ansible.builtin.import_role: {name: tidemark, tasks_from: restart}

- name: Switch ZooKeeper
  hosts: zookeeper
  become: true
  any_errors_fatal: true
  tasks:
    - name: Change and restart each member
      ansible.builtin.include_role: {name: zookeeper, tasks_from: roll}
      vars:
        before_restart: switch
