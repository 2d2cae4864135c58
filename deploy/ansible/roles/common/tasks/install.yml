- name: Install Java
  ansible.builtin.apt:
    name: "{{ tidemark_packages }}"
    install_recommends: false
    update_cache: "{{ tidemark_update_apt_cache }}"

- name: Copy the version
  ansible.builtin.import_tasks: stage.yml

# Only an upgrade changes the version of a host that has one.
- name: Set up users, directories and units
  ansible.builtin.command:
    cmd: "{{ tidemark_release }}/bin/install.sh"
    creates: "{{ tidemark_current }}"
