# Goes back to tidemark_version, which the hosts still have; also from the middle of an upgrade that failed. Needs no tarball.
- name: Look for the earlier version
  hosts: zookeeper:brokers
  become: true
  any_errors_fatal: true
  roles: [common]
  tasks:
    - name: Require the version on the host
      ansible.builtin.command: ls -d {{ tidemark_release }}
      changed_when: false

- name: Switch to it
  ansible.builtin.import_playbook: upgrade.yml
