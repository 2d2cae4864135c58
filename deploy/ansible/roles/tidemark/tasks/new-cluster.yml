# Runs before any broker starts. Only running brokers can store the autopilot's mode, and the installation may fail before they do,
# so a file on the first broker tells initial-mode.yml, in this run or a later one, that the cluster is new.
- name: Look for the broker's data
  ansible.builtin.stat:
    path: "{{ tidemark_log_dirs[0] }}/meta.properties"
  register: broker_data

# A broker outside the play may have data.
- name: Mark the cluster as new
  ansible.builtin.command:
    cmd: touch {{ tidemark_new_cluster_file }}
    creates: "{{ tidemark_new_cluster_file }}"
  when:
    - inventory_hostname == groups.brokers[0]
    - ansible_play_hosts | length == groups.brokers | length
    - ansible_play_hosts | map('extract', hostvars, ['broker_data', 'stat', 'exists']) is not any
