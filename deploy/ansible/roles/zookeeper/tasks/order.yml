- name: Check the members
  ansible.builtin.import_tasks: membership.yml

- name: Ask for the member's mode
  ansible.builtin.command: "{{ zookeeper_mode_command }}"
  register: mode
  changed_when: false
  failed_when: false
  check_mode: false

# Plays take a member that is down first, and the leader last, so that there is one election.
- name: Give the member its turn
  ansible.builtin.group_by:
    key: zookeeper_{{ mode.stdout or 'down' }}
  changed_when: false
