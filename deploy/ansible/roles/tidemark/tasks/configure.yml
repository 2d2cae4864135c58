- name: Create the log directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: tidemark
    group: tidemark
    mode: "0750"
  loop: "{{ tidemark_log_dirs }}"

- name: Install the files of the Kafka listeners
  ansible.builtin.import_tasks: listener-files.yml

- name: Install the files of the store
  ansible.builtin.import_tasks: store.yml

- name: Install the files of the links' sources
  ansible.builtin.import_tasks: mirror-sources.yml

# After the other files, which its check reads too.
- name: Install the keytab
  ansible.builtin.import_tasks: keytab.yml
  when: tidemark_keytab | length > 0

- name: Write the broker configuration
  ansible.builtin.template:
    src: "{{ item.path | basename }}.j2"
    dest: "{{ item.path }}"
    group: "{{ item.group }}"
    mode: "{{ item.mode }}"
    validate: "{{ item.check | default(omit) }}"
  loop:
    - path: /etc/tidemark/server.properties
      group: tidemark
      mode: "0640"
      check: "{{ tidemark_current }}/bin/tidemark-server --check-config --config %s"
    - {path: /etc/tidemark/tidemark.env, group: tidemark, mode: "0640"}
    - {path: /etc/systemd/system/tidemark.service.d/log-dirs.conf, group: root, mode: "0644"}
    - {path: "{{ tidemark_admin }}", group: root, mode: "0755"}
  loop_control:
    label: "{{ item.path }}"
