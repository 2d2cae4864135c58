- name: Look for the mark of a new cluster
  ansible.builtin.stat:
    path: "{{ tidemark_new_cluster_file }}"
  register: new_cluster

# The cluster may have been put to use since an installation that failed, or ZooKeeper may hold one that is older than these brokers.
- name: Give a new cluster its mode
  when: new_cluster.stat.exists and tidemark_initial_mode != 'advise'
  vars:
    stored_mode: "{{ found.results[0].stdout | from_json | selectattr('key', '==', 'autopilot.mode') | first | default({}) }}"
    objection: >-
      {{ 'this version has no autopilot' if not stored_mode
         else 'the cluster has a mode already' if stored_mode.source == 'cluster'
         else 'the cluster has topics already' if found.results[1].stdout | from_json
         else '' }}
  block:
    - name: Read the cluster's settings and topics
      ansible.builtin.command: "{{ tidemark_admin }} {{ item }} -o json"
      loop: [config describe cluster, topic list]
      register: found
      changed_when: false
      check_mode: false

    - name: Set the autopilot's mode
      ansible.builtin.command: "{{ tidemark_admin }} config set cluster autopilot.mode={{ tidemark_initial_mode }}"
      changed_when: true
      when: not objection

    - name: Warn that the mode was not set
      ansible.builtin.debug:
        msg: "WARNING: autopilot.mode={{ tidemark_initial_mode }} was not set: {{ objection }}"
      when: objection | length > 0

- name: Leave the mode to the operator from now on
  ansible.builtin.file:
    path: "{{ tidemark_new_cluster_file }}"
    state: absent
  when: new_cluster.stat.exists
