# Members trust each other, and brokers, by an authority of their own: under the cluster's, any application would get in.
- name: Install the member's certificates
  ansible.builtin.include_role:
    name: common
    tasks_from: certificate
  vars:
    certificate:
      kind: zookeeper
      name: zookeeper-{{ zookeeper_id }}
      arguments: ["{{ zookeeper_id }}", "{{ inventory_hostname }}"]
      group: tidemark-zookeeper
  loop: ["", /quorum]
  loop_control:
    loop_var: authority
  when: tidemark_tls | bool
