# A broker reads these files at each connect, so a change needs no restart.
- name: Install the files of the links' sources
  ansible.builtin.copy:
    src: "{{ tidemark_mirror_sources }}/"
    dest: /etc/tidemark/mirror-sources/
    owner: root
    group: tidemark
    mode: "0640"
    directory_mode: "0750"
  diff: false
  when: tidemark_mirror_sources | length > 0

- name: List the installed files of sources
  ansible.builtin.find:
    paths: /etc/tidemark/mirror-sources
    recurse: true
  register: installed_sources
  when: tidemark_mirror_sources | length > 0

# They hold the passwords of a cluster that may have been retired.
- name: Delete the files of sources that are gone
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ installed_sources.files | default([]) | map(attribute='path') | list }}"
  when: (tidemark_mirror_sources ~ '/' ~ item | relpath('/etc/tidemark/mirror-sources')) is not exists
