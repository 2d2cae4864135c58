- name: Install the listeners' own certificates and CAs
  ansible.builtin.copy:
    src: "{{ item.0[item.1] }}"
    dest: /etc/tidemark/tls/listener-{{ item.0.name | lower }}.{{ item.1 }}.pem
    owner: root
    group: tidemark
    mode: "0640"
  diff: false
  loop: "{{ tidemark_kafka_listeners | product(['certificate', 'ca']) | list }}"
  loop_control:
    label: "{{ item.0.name }} {{ item.1 }}"
  when: item.1 in item.0
