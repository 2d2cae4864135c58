- name: Get the broker state
  ansible.builtin.import_tasks: survey.yml

# Plays begin with a broker that is down or in the middle of a restart: no other can stop before it is back.
- name: Assign the broker to a restart group
  ansible.builtin.group_by:
    key: brokers_{{ standing.stdout }}
  changed_when: false
