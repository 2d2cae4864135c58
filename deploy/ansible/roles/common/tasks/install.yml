- name: Install the packages
  ansible.builtin.import_tasks: packages.yml

- name: Look for an installed version
  ansible.builtin.stat:
    path: "{{ tidemark_current }}"
  register: current

# Only an upgrade changes the version of a host that has one.
- name: Install the version
  when: not current.stat.exists
  block:
    - name: Copy the version
      ansible.builtin.import_tasks: stage.yml

    - name: Set up users, directories and units
      ansible.builtin.import_tasks: switch.yml
