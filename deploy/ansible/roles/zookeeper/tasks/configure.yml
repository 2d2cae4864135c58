- name: Write the member's configuration
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    mode: "0644"
  loop: [/etc/tidemark/zoo.cfg, /etc/tidemark/zookeeper.env, /var/lib/tidemark-zookeeper/data/myid]
