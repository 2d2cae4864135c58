# A broker reads the file again when it changes, so new keys need no restart.
- name: Compare the keytab with the installed one
  ansible.builtin.copy:
    src: "{{ tidemark_keytab }}"
    dest: /etc/tidemark/kafka.keytab
    owner: root
    group: tidemark
    mode: "0640"
  check_mode: true
  diff: false
  register: keytab

# With an unusable keytab the broker would not start again, so the installed one stays until the new one is checked.
- name: Replace the keytab
  when: keytab is changed and not ansible_check_mode
  block:
    - name: Copy the new keytab
      ansible.builtin.copy:
        src: "{{ tidemark_keytab }}"
        dest: /etc/tidemark/kafka.keytab.new
        owner: root
        group: tidemark
        mode: "0640"
      diff: false

    - name: Write the new settings for the check
      ansible.builtin.template:
        src: server.properties.j2
        dest: /etc/tidemark/keytab-check.properties
        mode: "0600"
      diff: false
      vars:
        keytab_to_check: /etc/tidemark/kafka.keytab.new

    - name: Check the new keytab
      ansible.builtin.command: "{{ tidemark_current }}/bin/tidemark-server --check-config --config /etc/tidemark/keytab-check.properties"
      register: keytab_check
      changed_when: false

    - name: Show the warnings about the keytab
      ansible.builtin.debug:
        msg: "{{ keytab_warnings }}"
      vars:
        keytab_warnings: "{{ (keytab_check.stdout_lines + keytab_check.stderr_lines) | select('search', 'kafka.keytab') | list }}"
      when: keytab_warnings | length > 0

    - name: Rename the new keytab into place
      ansible.builtin.command: mv /etc/tidemark/kafka.keytab.new /etc/tidemark/kafka.keytab
      changed_when: true
  always:
    - name: Delete the files of the check
      ansible.builtin.file:
        path: /etc/tidemark/{{ item }}
        state: absent
      loop: [kafka.keytab.new, keytab-check.properties]
