# -e broker=HOST: moves all replicas off a broker, stops it and retires its id for good. Then take the host out of the inventory.
- name: Check the argument
  hosts: brokers
  tasks:
    - name: Require a broker from the inventory
      ansible.builtin.assert:
        that: broker | default('') in groups.brokers
        fail_msg: name a host of the group "brokers" with -e broker=HOST
        quiet: true

- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Decommission the broker, running commands on another one
  # If none can be reached, the play must fail instead of having no host.
  hosts: >-
    {{ ((groups.brokers | default([]) | reject('in', groups.brokers_unreachable | default([])) | list + groups.brokers_unreachable | default([]))
        | reject('==', broker | default('')) | list)[:1] }}
  serial: 1
  become: true
  roles: [common]
  vars:
    retired_id: "{{ hostvars[broker].tidemark_broker_id }}"
  tasks:
    # A move that the autopilot finishes meanwhile makes the plan stale. Status 4 is a refusal, which has started no move.
    - name: Move the replicas
      ansible.builtin.command: "{{ tidemark_admin }} broker decommission {{ retired_id }} --throttle {{ tidemark_throttle }} --yes --wait"
      register: moved
      until: moved.rc != 4
      retries: 3
      delay: 3
      changed_when: true

    # The host may be gone. If it is only cut off and its broker runs, the removal is refused.
    - name: Stop the broker
      ansible.builtin.systemd:
        name: tidemark
        enabled: false
        state: stopped
      delegate_to: "{{ broker }}"
      ignore_unreachable: true
      register: stopped

    - name: Remove the broker id
      ansible.builtin.command: "{{ tidemark_admin }} broker remove {{ retired_id }} --yes"
      register: removed
      until: removed.rc == 0
      retries: 10
      delay: 3
      changed_when: true

    - name: Delete the broker's secrets
      ansible.builtin.file:
        path: /etc/tidemark/{{ item }}
        state: absent
      loop: >-
        {{ ['zookeeper.digest', 'store.credentials', 'mirror-sources', 'kafka.keytab',
            'tls/admin.pem', 'tls/broker-' ~ retired_id ~ '.pem', 'tls/quorum/broker-' ~ retired_id ~ '.pem']
           + hostvars[broker].tidemark_kafka_listeners | default([]) | map(attribute='name') | map('lower')
             | map('regex_replace', '^', 'tls/listener-') | map('regex_replace', '$', '.certificate.pem') | list }}
      delegate_to: "{{ broker }}"
      ignore_unreachable: true
      when: stopped is reachable

    - name: Warn of the secrets that stay
      ansible.builtin.debug:
        msg: "WARNING: {{ broker }} cannot be reached, so the secrets in its /etc/tidemark were not deleted."
      when: stopped is unreachable

    - name: Check the replicas
      ansible.builtin.import_role: {name: tidemark, tasks_from: in-sync}

- name: Stop monitoring the broker
  hosts: monitoring
  become: true
  any_errors_fatal: true
  tasks:
    - name: Update the Prometheus targets
      ansible.builtin.import_role: {name: monitoring, tasks_from: targets}
      vars:
        retired: "{{ broker }}"
