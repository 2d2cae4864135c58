# Reads from the host, not from what this run has changed, so that a playbook that was interrupted can be run again.
# systemd makes /run/UNIT at each start.
- name: Get the service state
  ansible.builtin.shell: |
    if [ "$(systemctl is-active {{ unit }})" != active ]; then echo down
    elif [ -e /var/lib/{{ unit }}-restart-unfinished ]; then echo unfinished
    elif [ -n "$(find {{ tidemark_current }} {{ read_at_start | join(' ') }} -maxdepth 0 -cnewer /run/{{ unit }})" ]; then echo stale
    else echo current
    fi
  register: standing
  changed_when: false
  check_mode: false
