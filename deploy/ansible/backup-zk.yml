# Archives the data of each member of ZooKeeper while it serves, and fetches the archives into tidemark_backup_dir.
- name: Back up ZooKeeper
  hosts: zookeeper
  serial: 1
  become: true
  roles: [common]
  tasks:
    - name: Create the archive
      ansible.builtin.systemd:
        name: zookeeper-backup.service
        state: started

    - name: Create the backup directory
      ansible.builtin.file:
        path: "{{ tidemark_backup_dir }}"
        state: directory
        mode: "0700"
      delegate_to: localhost
      become: false

    - name: Fetch the archive
      ansible.builtin.fetch:
        src: /var/lib/tidemark-zookeeper/backups/latest.tar.gz
        dest: "{{ tidemark_backup_dir }}/{{ inventory_hostname }}-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.tar.gz"
        flat: true
