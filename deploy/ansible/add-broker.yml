# -e broker=HOST: installs a host that is new in the group "brokers", and moves its share of the replicas to it.
- name: Check the argument
  hosts: brokers
  tasks:
    - name: Require a broker from the inventory
      ansible.builtin.assert:
        that: broker | default('') in groups.brokers
        fail_msg: name a host of the group "brokers" with -e broker=HOST
        quiet: true

- name: Add the broker
  hosts: "{{ broker | default([]) }}"
  serial: 1
  become: true
  tasks:
    - name: Require the keytab
      ansible.builtin.import_role: {name: tidemark, tasks_from: require-keytab}

    - name: Install
      ansible.builtin.import_role: {name: common, tasks_from: install}

    - name: Set up
      ansible.builtin.import_role: {name: tidemark, tasks_from: main}

    # A move that the autopilot finishes meanwhile makes the plan stale. Status 4 is a refusal, which has started no move.
    - name: Move the replicas
      ansible.builtin.shell: >-
        {{ tidemark_admin }} reassign plan add-broker {{ tidemark_broker_id }} -f /run/tidemark-plan.json &&
        {{ tidemark_admin }} reassign apply -f /run/tidemark-plan.json --throttle {{ tidemark_throttle }} --yes --wait
      register: moved
      until: moved.rc != 4
      retries: 3
      delay: 3
      changed_when: true

    - name: Check the replicas
      ansible.builtin.import_role: {name: tidemark, tasks_from: in-sync}

- name: Monitor the broker
  hosts: monitoring
  become: true
  any_errors_fatal: true
  tasks:
    - name: Update the Prometheus targets
      ansible.builtin.import_role: {name: monitoring, tasks_from: targets}
