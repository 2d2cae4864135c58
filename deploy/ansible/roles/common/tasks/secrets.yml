- name: Look for secrets on the host
  ansible.builtin.find:
    paths: /etc/tidemark
    patterns: [ca.crt, zookeeper.digest]
    recurse: true
  register: installed

# New ones would lock the cluster out of itself.
- name: Require the secrets that the cluster was installed with
  ansible.builtin.assert:
    that: installed.matched == 0 or (tidemark_secrets_dir ~ '/zookeeper.digest') is exists
    fail_msg: "{{ tidemark_secrets_dir }} does not hold this cluster's secrets: restore it, or set tidemark_secrets_dir"
    quiet: true

- name: Create the certificate authorities and the ZooKeeper password
  ansible.builtin.shell:
    cmd: |
      set -e
      umask 077
      {{ tidemark_certs_script | quote }} ca {{ tidemark_secrets_dir | quote }}
      {{ tidemark_certs_script | quote }} ca {{ tidemark_secrets_dir | quote }}/quorum
      password=$(openssl rand -hex 24)
      echo "tidemark:$password" >{{ tidemark_secrets_dir | quote }}/zookeeper.digest
    creates: "{{ tidemark_secrets_dir }}/zookeeper.digest"
  delegate_to: localhost
  become: false
  when: inventory_hostname == ansible_play_hosts[0]
