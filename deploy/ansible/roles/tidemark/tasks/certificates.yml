- name: Install the broker and administrator certificates
  ansible.builtin.include_role:
    name: common
    tasks_from: certificate
  vars:
    authority: "{{ certificate.authority | default('') }}"
  loop:
    - kind: broker
      name: broker-{{ tidemark_broker_id }}
      arguments: ["{{ tidemark_broker_id }}", "{{ inventory_hostname }}"]
      group: tidemark
    - kind: broker
      name: broker-{{ tidemark_broker_id }}
      arguments: ["{{ tidemark_broker_id }}", "{{ inventory_hostname }}"]
      group: tidemark
      authority: /quorum
    - {kind: client, name: admin, arguments: [admin], group: root}
  loop_control:
    loop_var: certificate
  when: tidemark_tls | bool
