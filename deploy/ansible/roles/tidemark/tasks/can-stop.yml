- name: Wait until the broker can be stopped safely
  ansible.builtin.command: "{{ tidemark_admin }} broker can-stop {{ tidemark_broker_id }}"
  register: can_stop
  until: can_stop.rc == 0
  retries: "{{ tidemark_gate_retries }}"
  delay: 3
  changed_when: false
