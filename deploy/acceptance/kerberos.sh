# shellcheck shell=bash
# Sourced by run, for the form cluster: MIT's KDC on the operator's loopback, the brokers' keytabs, and logins by kcat.

readonly kdc_home=${hosts_cache:?}/kdc realm=TIDEMARK.TEST

# The KDC's packages would start servers and write /etc/krb5.conf, so they are only unpacked.
provide_kdc() (
  require_packages kcat libsasl2-modules-gssapi-mit
  [ ! -e "$kdc_home.ready" ] || exit 0
  mkdir -p "$kdc_home"
  cd "$kdc_home" || exit
  logged apt.log apt-get download krb5-kdc krb5-admin-server libkdb5-10 libkadm5srv-mit12 libgssrpc4 libverto1 libverto-libev1 libev4
  for package in ./*.deb; do dpkg-deb -x "$package" .; done
  touch "$kdc_home.ready"
)

kdc_libraries() { echo "$kdc_home"/usr/lib/*-linux-*; }

# kdc PROGRAM ARGUMENT...
kdc() {
  LD_LIBRARY_PATH=$(kdc_libraries) KRB5_CONFIG=${work:?}/kdc/krb5.conf KRB5_KDC_PROFILE=$work/kdc/krb5.conf \
    "$kdc_home/usr/sbin/$1" "${@:2}" >>"${logs:?}/kdc.log" 2>&1 || fail "$1: $(tail -n 5 "$logs/kdc.log")"
}

start_kdc() {
  mkdir "$work/kdc"
  cat >"$work/kdc/krb5.conf" <<END
[libdefaults]
default_realm = $realm
dns_lookup_kdc = false
dns_canonicalize_hostname = false
qualify_shortname = ""
[realms]
$realm = {
  kdc = 127.0.0.1:88
  kdc_listen = 127.0.0.1:88
  kdc_tcp_listen = 127.0.0.1:88
  database_name = $work/kdc/principals
  key_stash_file = $work/kdc/stash
}
[dbmodules]
db_module_dir = $(kdc_libraries)/krb5/plugins/kdb
[logging]
default = FILE:$logs/kdc.log
END
  kdc kdb5_util create -s -P "$(openssl rand -hex 16)"
  kdc krb5kdc
  add_principals application
}

# add_principals NAME...: each gets a keytab that is named after its last component.
add_principals() {
  local name
  for name; do kdc kadmin.local addprinc -randkey "$name"; done
  rotate_keys "$@"
}

# rotate_keys NAME...: adds a new key to each keytab. From now on the KDC issues tickets only for that key.
rotate_keys() {
  local name
  for name; do kdc kadmin.local ktadd -k "$work/kdc/${name#*/}.keytab" "$name"; done
}

set_kerberos_variables() {
  set_variable tidemark_keytab "$work/kdc/{{ inventory_hostname }}.keytab"
  set_variable tidemark_kafka_listeners '[{name: KERBEROS, protocol: SASL_SSL, port: 9095, settings: {sasl.enabled.mechanisms: GSSAPI}}]'
}

# logs_in HOST: with a new ticket. Only the application's ACL lets it see the topic.
logs_in() {
  KRB5_CONFIG=$work/kdc/krb5.conf KRB5_CLIENT_KTNAME=$work/kdc/application.keytab KRB5CCNAME=MEMORY:login \
    timeout 30 kcat -L -t numbers -m 10 -b "$1:9095" -X security.protocol=SASL_SSL -X "ssl.ca.location=$work/secrets/ca.crt" \
    -X sasl.mechanism=GSSAPI -X sasl.kerberos.min.time.before.relogin=0 | grep 'with 8 partitions'
}

# expect_keytabs HOST...
expect_keytabs() {
  local host
  for host; do
    expect "$host has its own keytab, and keeps it private" "$(cksum <"$work/kdc/$host.keytab") root:tidemark 640" \
      "$(on "$host" 'cksum </etc/tidemark/kafka.keytab; stat -c "%U:%G %a" /etc/tidemark/*keytab*' | xargs)"
    expect "the application logs in at $host with Kerberos" 0 "$(status_of await 30 logs_in "$host")"
  done
}
