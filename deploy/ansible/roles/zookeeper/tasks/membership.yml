# Empty members that are a majority elect one of themselves, and the others then give up all that they hold.
- name: Read the ensemble membership stored on the member
  ansible.builtin.shell: |
    ls /var/lib/tidemark-zookeeper/txlog/version-2/log.* >/dev/null 2>&1 || exit 3
    sed -n 's/^server\.[0-9]*=\([^:]*\):.*/\1/p' /etc/tidemark/zoo.cfg
  register: ensemble
  failed_when: ensemble.rc not in [0, 3]
  changed_when: false
  check_mode: false

- name: Require unchanged membership and a majority with data
  vars:
    empty: "{{ ansible_play_hosts | map('extract', hostvars, ['ensemble', 'rc']) | select('==', 3) | list | length }}"
  ansible.builtin.assert:
    that:
      - (ensemble.stdout_lines or [inventory_hostname]) | sort == groups.zookeeper | sort
      - empty | int * 2 <= groups.zookeeper | length
    fail_msg: the group "zookeeper" differs from this member's stored ensemble, or most members have no data; continuing could lose all metadata
    quiet: true
  when: ensemble.rc == 0
