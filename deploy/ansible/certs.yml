# Renews the certificates of all hosts under the same authority. Brokers load theirs while they run; ZooKeeper is restarted.
- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Renew the certificates of the brokers
  hosts: brokers:!brokers_gone
  serial: 1
  become: true
  vars:
    renew: true
  tasks:
    - name: Renew
      ansible.builtin.import_role: {name: tidemark, tasks_from: certificates}

    - name: Wait until both listeners serve the new certificate
      ansible.builtin.shell:
        executable: /bin/bash
        chdir: /etc/tidemark/tls
        cmd: |
          set -eo pipefail
          pem=broker-{{ tidemark_broker_id }}.pem
          for port in 9092 9093; do
            timeout 10 openssl s_client -connect {{ inventory_hostname }}:$port -alpn h2 -cert $pem </dev/null |
              grep -aF -- "$(openssl x509 -in $pem | sed -n 2p)"
          done
      register: shown
      until: shown.rc == 0
      retries: "{{ tidemark_gate_retries }}"
      delay: 3
      changed_when: false
      when: tidemark_tls | bool

    - name: Check the replicas
      ansible.builtin.import_role: {name: tidemark, tasks_from: in-sync}

- name: Renew the certificates of ZooKeeper
  hosts: zookeeper
  become: true
  any_errors_fatal: true
  tasks:
    - name: Prepare
      ansible.builtin.import_role: {name: zookeeper, tasks_from: prepare}

    - name: Change and restart each member
      ansible.builtin.include_role: {name: zookeeper, tasks_from: roll}
      vars:
        before_restart: certificate
        renew: true
