# Goes back to tidemark_version, which the hosts still have; also from the middle of an upgrade that failed. Needs no tarball.
- name: Find the brokers that are gone
  ansible.builtin.import_playbook: find-gone.yml

- name: Look for the earlier version
  hosts: zookeeper:brokers:!brokers_gone
  become: true
  any_errors_fatal: true
  roles: [common]
  tasks:
    - name: List the versions on the host
      ansible.builtin.command: ls -I current {{ tidemark_prefix }}
      register: versions
      changed_when: false
      check_mode: false

    - name: Require the version on the host
      ansible.builtin.assert:
        that: tidemark_version | string in versions.stdout_lines
        fail_msg: "the host lacks {{ tidemark_version }}: set tidemark_version to one of {{ versions.stdout_lines | join(', ') }}"
        quiet: true

- name: Switch to it
  ansible.builtin.import_playbook: upgrade.yml
  vars:
    rolling_back: true
