- name: Install the broker and administrator certificates
  ansible.builtin.include_role:
    name: common
    tasks_from: certificate
  vars:
    authority: "{{ certificate.authority | default('') }}"
    listener_hosts: >-
      {{ tidemark_kafka_listeners | selectattr('protocol', 'search', '(?i)ssl') | rejectattr('certificate', 'defined')
         | map(attribute='host', default=inventory_hostname) | reject('==', inventory_hostname) | unique | list }}
  loop:
    - kind: broker
      name: broker-{{ tidemark_broker_id }}
      arguments: "{{ [tidemark_broker_id | string, inventory_hostname] + listener_hosts }}"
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

- name: Install the files of the Kafka listeners
  ansible.builtin.import_tasks: listener-files.yml
