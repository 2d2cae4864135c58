- name: Require the broker's keytab on this machine
  ansible.builtin.assert:
    that: tidemark_keytab is abs and tidemark_keytab is file
    fail_msg: "{{ inventory_hostname }} has no keytab: tidemark_keytab must be the absolute path of a file on this machine, and is {{ tidemark_keytab }}"
    quiet: true
  when: "'brokers' in group_names and tidemark_keytab | length > 0"
