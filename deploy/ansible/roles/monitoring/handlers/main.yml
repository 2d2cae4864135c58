- name: Restart Prometheus
  ansible.builtin.systemd:
    name: prometheus
    state: restarted
