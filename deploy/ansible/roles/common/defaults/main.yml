# Required: tidemark_version, as in the name of the tarball; for each host tidemark_broker_id or zookeeper_id.
# Hosts and clients reach a host by its name in the inventory; ansible_host may name another address for ssh.

# On the operator's machine. The tarball is expected beside the directory that it was unpacked to, or in a checkout's deploy/target.
tidemark_tarball: "{{ tidemark_tarball_dir }}/tidemark-{{ tidemark_version }}.tar.gz"
tidemark_secrets_dir: "{{ inventory_dir }}/secrets"
tidemark_backup_dir: "{{ inventory_dir }}/backups"
tidemark_certs_script: "{{ tidemark_local_home }}/bin/certs.sh"

# These two cannot be changed in a running cluster. The name is the chroot in ZooKeeper and the label in Prometheus.
tidemark_cluster: tidemark
# Mutual TLS for clients, brokers and ZooKeeper, with ACLs; else plaintext, open to all.
tidemark_tls: true
tidemark_certificate_days: 365
# The autopilot.mode that install.yml gives a cluster which it creates: off, advise, repair or on. It has no effect on an existing one.
tidemark_autopilot_initial_mode: "on"

tidemark_prefix: /opt/tidemark
# Installed by install.yml and upgrade.yml. Debian 12 has no Java 25: there, name a package from a source of your own.
tidemark_packages: [openjdk-25-jre-headless, openssl]
tidemark_update_apt_cache: true

tidemark_bind_address: 0.0.0.0
# The port for Kafka's clients, such as 9095; 0 for none. The first release refuses it, so set it only after upgrading.
tidemark_kafka_port: 0
# SASL_SSL for passwords. Empty: client certificates with tidemark_tls, else plaintext.
tidemark_kafka_protocol: ""
# Named listeners for Kafka's clients, after that one. Each has a name, a protocol and a port, and may have: bind; host and
# advertised_port; certificate (with its key) and ca, which are PEM files on this machine; settings. See docs/listeners.md.
tidemark_kafka_listeners: []
# The absolute path of a broker's Kerberos keytab on this machine, which ansible-vault may encrypt; empty for none. For one of each host:
# "{{ tidemark_secrets_dir }}/{{ inventory_hostname }}.keytab". Earlier releases have no Kerberos. See docs/kerberos.md.
tidemark_keytab: ""
tidemark_rack: ""
tidemark_log_dirs: [/var/lib/tidemark/data]
# The store of tiered topics: s3://bucket/prefix, or file:///directory on a file system that all brokers have mounted. Empty for none.
# Earlier releases refuse it, so set it only after upgrading.
tidemark_store_url: ""
# Amazon S3 needs the region, other stores their address.
tidemark_store_region: ""
tidemark_store_endpoint: ""
# A file on this machine with aws_access_key_id and aws_secret_access_key, which ansible-vault may encrypt; or the hosts' own role:
# "instance", "container", or "web-identity" with its keys in tidemark_settings. The third release knows only the first of these.
tidemark_store_credentials: "{{ tidemark_secrets_dir }}/store.credentials"
# A PEM file on this machine with the store's private CA; empty for the JVM's authorities. The third release refuses it.
tidemark_store_ca: ""
# A directory on this machine with NAME.properties for each source of a link, and the files that they name by relative paths; ansible-vault
# may encrypt each. Empty for none. Earlier releases refuse it, so set it only after upgrading.
tidemark_mirror_sources: ""
# Further keys of server.properties; they win over the template's. A value may be a list.
tidemark_settings: {}
# A size such as 6g. Empty: an eighth of the memory, from 4 to 8 GiB; a quarter on a host with less than 7 GiB.
tidemark_heap: ""
tidemark_jvm_flags: ""
zookeeper_heap: 1g
zookeeper_jvm_flags: ""
# With TLS, a member accepts another only from an IP address that the other's certificate names. The playbooks find the addresses that a
# host connects from, and those of its name. The host variable zookeeper_addresses lists further ones, such as that of a NAT gateway.
# Turn the check off only if addresses change by themselves: any holder of a broker's certificate can then join the quorum.
zookeeper_check_addresses: true

# Seconds for each gate of a restart, and good checks in a row, a second apart, before the next broker's turn.
tidemark_gate_timeout: 600
tidemark_health_checks: 10
# Whether brokers are restarted while one is below its floor of free space.
tidemark_allow_low_disk: false
# What each broker may send, and receive, per second for replicas that move.
tidemark_throttle: 50MB
