- name: Start the broker, showing its logs on failure
  block:
    - name: Bring the broker up
      ansible.builtin.systemd:
        name: tidemark
        enabled: true
        daemon_reload: true
        state: "{{ unit_state }}"
  rescue:
    - name: Fail with the end of the broker's logs
      ansible.builtin.shell: journalctl -u tidemark -n 15 -o cat; tail -n 15 /var/log/tidemark/server.log
      changed_when: false
      failed_when: true
