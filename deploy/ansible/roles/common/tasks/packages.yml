- name: Install Java
  ansible.builtin.apt:
    name: "{{ tidemark_packages }}"
    install_recommends: false
    update_cache: "{{ tidemark_update_apt_cache }}"
