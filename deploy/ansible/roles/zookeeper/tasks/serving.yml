- name: Wait until the member is serving
  ansible.builtin.command: "{{ zookeeper_mode_command }}"
  register: serving
  until: serving.rc == 0
  retries: "{{ tidemark_gate_retries }}"
  delay: 3
  changed_when: false
