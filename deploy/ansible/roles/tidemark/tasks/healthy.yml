- name: Wait until the cluster is healthy
  ansible.builtin.command: >-
    {{ tidemark_admin }} cluster health --wait-healthy --checks {{ tidemark_health_checks }} --timeout {{ tidemark_gate_timeout }}
  changed_when: false
