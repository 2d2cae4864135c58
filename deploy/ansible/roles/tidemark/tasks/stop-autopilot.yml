# A controller without the autopilot would finish its reassignments without holds, and take an emptied broker for one that is down.
- name: List the commands of the version to run
  ansible.builtin.command: "{{ tidemark_release }}/bin/tidemark --help"
  register: usage
  changed_when: false

# A cluster that does not respond is no obstacle: the rollback may be what brings it back.
- name: Read the cluster's settings
  ansible.builtin.command: "{{ tidemark_admin }} config describe cluster -o json"
  register: cluster_settings
  changed_when: false
  failed_when: false
  when: "'autopilot' not in usage.stdout"

- name: Warn that the mode is unknown
  ansible.builtin.debug:
    msg: "WARNING: autopilot.mode could not be read, and stays as it is. {{ cluster_settings.stderr }}"
  when: cluster_settings.rc | default(0) != 0

- name: Stop the autopilot
  vars:
    stored_mode: "{{ cluster_settings.stdout | from_json | selectattr('key', '==', 'autopilot.mode') | map(attribute='value') | join | lower }}"
  when:
    - cluster_settings.rc | default(1) == 0
    - stored_mode | length > 0
  block:
    - name: Require that brokers which are gone have been retired (decommission.yml)
      ansible.builtin.command: "{{ tidemark_admin }} cluster health -o json"
      register: health
      failed_when: health.stdout is search('"broker-gone"')
      changed_when: false

    - name: Set autopilot.mode=advise, since the version to run has no autopilot
      ansible.builtin.command: "{{ tidemark_admin }} config set cluster autopilot.mode=advise"
      changed_when: true
      when: stored_mode in ['repair', 'on']

    - name: Wait until the autopilot's reassignments have ended
      ansible.builtin.command: "{{ tidemark_admin }} reassign list -o json"
      register: moving
      until: moving.rc == 0 and moving.stdout | from_json | map(attribute='duty', default='') is not any
      retries: "{{ tidemark_gate_retries }}"
      delay: 3
      changed_when: false
