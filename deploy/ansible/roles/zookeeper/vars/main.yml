zookeeper_mode_command: "{{ tidemark_current }}/bin/tidemark-ensemble mode /etc/tidemark/zoo.cfg"
