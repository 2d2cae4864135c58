- name: Write the Prometheus target files
  ansible.builtin.template:
    src: targets.j2
    dest: /etc/prometheus/targets/{{ item.job }}.yml
    mode: "0644"
  loop:
    - {job: tidemark, group: brokers, port: 9094}
    - {job: zookeeper, group: zookeeper, port: 7000}
  loop_control:
    label: "{{ item.job }}"
