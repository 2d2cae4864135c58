- name: Point the link and the units at the version
  ansible.builtin.command: "{{ tidemark_release }}/bin/install.sh"
  register: switched
  changed_when: switched.stdout != ''
