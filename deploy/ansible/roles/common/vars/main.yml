tidemark_admin: /usr/local/sbin/tidemark-admin
tidemark_current: "{{ tidemark_prefix }}/current"
tidemark_release: "{{ tidemark_prefix }}/{{ tidemark_version }}"
tidemark_gate_retries: "{{ tidemark_gate_timeout | int // 3 }}"
