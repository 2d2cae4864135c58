- name: Look for the version
  ansible.builtin.stat:
    path: "{{ tidemark_release }}"
  register: release

- name: Stage the version alongside the installed ones
  when: not release.stat.exists
  block:
    - name: Upload the tarball
      ansible.builtin.copy:
        src: "{{ tidemark_tarball }}"
        dest: /var/cache/tidemark-upload/
        mode: "0644"
      register: upload

    - name: Unpack the tarball
      ansible.builtin.shell:
        chdir: /var/cache/tidemark-upload
        cmd: |
          set -e
          trap 'rm -r /var/cache/tidemark-upload' EXIT
          tar -xzf {{ upload.dest | quote }}
          bash tidemark-{{ tidemark_version | quote }}/bin/install.sh --no-switch --prefix {{ tidemark_prefix | quote }}
        creates: "{{ tidemark_release }}"
