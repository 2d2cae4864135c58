- name: Check the members
  ansible.builtin.import_tasks: membership.yml

- name: Get the member's mode
  ansible.builtin.command: "{{ zookeeper_mode_command }}"
  register: mode
  changed_when: false
  failed_when: false
  check_mode: false

# Plays take a member that is down first, and the leader last, so that there is one election.
- name: Assign the member to a restart group
  ansible.builtin.group_by:
    key: zookeeper_{{ mode.stdout or 'down' }}
  changed_when: false
