# "harmless" lists the kinds of obstacle that do not count.
- name: Wait until the broker can be stopped safely
  ansible.builtin.command: "{{ tidemark_admin }} broker can-stop {{ tidemark_broker_id }} -o json"
  register: can_stop
  failed_when:
    - can_stop.rc != 0
    - can_stop.rc != 2 or not can_stop.stdout or (can_stop.stdout | from_json).obstacles | rejectattr('kind', 'in', harmless) | list | length > 0
  until: can_stop is not failed
  retries: "{{ tidemark_gate_retries }}"
  delay: 3
  changed_when: false
