# If the cluster has tiered topics, this fails on a bucket without their marker, so a mistyped address is not marked.
- name: Check cluster health
  ansible.builtin.import_tasks: healthy.yml
  vars:
    tidemark_health_checks: 1
  when: tidemark_store_url | length > 0

- name: Test the store and mark its bucket
  ansible.builtin.command: "{{ tidemark_admin }} tier init --wait {{ tidemark_gate_timeout }} -o json"
  register: initialized
  changed_when: initialized.rc == 0 and (initialized.stdout | from_json).changed
  when: tidemark_store_url | length > 0
