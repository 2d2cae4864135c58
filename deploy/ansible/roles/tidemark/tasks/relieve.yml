# A broker whose keytab has become unusable runs on with its earlier keys, but would not start again.
- name: Require a keytab that the broker can start with
  ansible.builtin.command:
    cmd: >-
      setpriv --reuid tidemark --regid tidemark --init-groups
      {{ tidemark_current }}/bin/tidemark-server --check-config --config /etc/tidemark/server.properties
    chdir: /
  changed_when: false
  when: tidemark_keytab | length > 0

# A slow broker is kept out of sync until another one is drained, so waiting for it here would never end.
- name: Query the controller
  ansible.builtin.import_tasks: can-stop.yml
  vars:
    harmless: [broker-slow]

# A broker below its floor stays in sync, but would refuse the writes of all that it is given to lead.
- name: Require free space on all brokers (or tidemark_allow_low_disk=true)
  ansible.builtin.command: "{{ tidemark_admin }} broker log-dirs -o json"
  register: disks
  failed_when: disks.rc != 0 or disks.stdout is search('"low". ?true')
  changed_when: false
  when: not tidemark_allow_low_disk | bool

- name: List the brokers
  ansible.builtin.command: "{{ tidemark_admin }} broker list -o json"
  register: listed
  changed_when: false
  check_mode: false

- name: Move leadership off the broker
  vars:
    entry: "{{ listed.stdout | from_json | selectattr('id', '==', tidemark_broker_id | int) | first | default({}) }}"
  when: entry.id is defined
  block:
    # The file tells this drain from an operator's, which outlasts the restart.
    - name: Drain the broker
      ansible.builtin.shell: >-
        touch /var/lib/tidemark-restart-unfinished &&
        {{ tidemark_admin }} broker drain {{ tidemark_broker_id }} --wait --timeout {{ tidemark_gate_timeout }}
      when: not entry.drained
      changed_when: true

    - name: Fail over the controller
      ansible.builtin.command: "{{ tidemark_admin }} cluster controller resign --timeout {{ tidemark_gate_timeout }}"
      when: entry.controller and groups.brokers | length > 1
      changed_when: true

# Time has passed; and of two runs that began at once, each now sees the other's drain.
# The slow broker must be back by now, unless this one is not live: then it was not drained, and its stop takes no copy away.
- name: Query the controller again
  ansible.builtin.import_tasks: can-stop.yml
  vars:
    harmless: "{{ [] if tidemark_broker_id | int in listed.stdout | from_json | map(attribute='id') else ['broker-slow'] }}"
