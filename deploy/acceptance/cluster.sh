# shellcheck shell=bash
# Sourced by run: every playbook on a cluster with mutual TLS, while one producer and one consumer run from the first to the last.
: "${work:?}" "${logs:?}" "${next:?}" "${version:?}"

processes() {
  local host
  for host in broker{1..3}; do on "$host" systemctl show -P InvocationID tidemark; done
}

# expect_restarts COUNT: so many brokers are new processes since the last call, and the application has seen no error.
expect_restarts() {
  expect "$1 brokers were restarted" "$1" "$(processes | grep -cvxFf "$work/processes")"
  processes >"$work/processes"
  kill -0 "$producer" || fail "the producer has ended: $(cat "$logs/producer.log")"
  kill -0 "$consumer" || fail "the consumer has ended: $(cat "$logs/consumer.log")"
  echo "$(wc -l <"$work/consumed") records so far"
}

expect_version() {
  local host
  expect "six processes run $1" 6 "$(for host in zk{1..3} broker{1..3}; do
    on "$host" systemctl status --full --lines=0 tidemark zookeeper || true
  done | grep -cF -- "-Dtidemark.home=/opt/tidemark/$1 ")"
}

certificates() {
  local address
  for address in broker{1..3}:9092 zk{1..3}:2281; do
    (openssl s_client -connect "$address" -cert "$TIDEMARK_TLS_CERT" 2>/dev/null || true) | openssl x509 -noout -serial
  done
}

# Prints 1, 2, 3, ..., up to 200 in a second, until it is told to stop.
count() {
  local last=0
  while [ ! -e "$work/stop" ]; do
    seq $((last + 1)) $((last += 40))
    sleep 0.2
  done
}

has_consumed() { [ "$(wc -l <"$work/consumed")" -ge "$1" ]; }

# holds QUERY: whether Prometheus finds anything.
holds() { curl -sS --noproxy '*' zk1:9090/api/v1/query --data-urlencode "query=$1" | grep '"value"' >/dev/null; }

# expect_alert NAME STATE [HOST]
expect_alert() {
  expect "$1 is $2${3:+ for $3}" 0 "$(status_of await 180 holds "ALERTS{alertname='$1',alertstate='$2',instance=~'${3:-.*}:.*'}")"
}

# outage HOST...: power-off, the alerts, and the steps of their runbooks.
outage() {
  local host before
  step "power-off of $*"
  power_off "$@"
  for host; do
    if [[ $host = zk* ]]; then
      expect_alert ZooKeeperDown firing "$host"
    else
      expect_alert TidemarkBrokerDown firing "$host"
      expect_alert TidemarkBrokerMissing firing
      # It fires after five minutes.
      expect_alert TidemarkUnderReplicated pending
    fi
  done
  before=$(wc -l <"$work/produced")
  expect "the application goes on meanwhile" 0 "$(status_of await 60 has_consumed "$before")"
  power_on "$@"
  expect "healthy after power-on" healthy "$(tidemark cluster health --wait-healthy --timeout 180 2>>"$logs/health.log" | sed -n 1p)"
  expect "the alerts are over" 0 "$(status_of await 180 holds \
    'absent(ALERTS{alertname=~"ZooKeeper(Down|QuorumLost)|Tidemark(BrokerDown|BrokerMissing|UnderReplicated)"})')"
}

cat >"$work/inventory.ini" <<END
[monitoring]
zk1
[zookeeper]
$(for id in 1 2 3; do echo "zk$id zookeeper_id=$id"; done)
[brokers]
$(for id in 1 2 3; do echo "broker$id tidemark_broker_id=$id"; done)
END
export TIDEMARK_BOOTSTRAP=broker1:9092,broker2:9092,broker3:9092
export TIDEMARK_TLS_CA=$work/secrets/ca.crt TIDEMARK_TLS_CERT=$work/secrets/admin.pem
next_version=$(version_of "$next")+next
pack "$next" "$next_version"

step "install.yml on six bare hosts"
boot zk{1..3} broker{1..4}
play install
tidemark cluster health
tidemark topic create numbers -p 8
certs.sh client "$work/secrets" application >/dev/null
tidemark acl create --principal application --operation read,write --topic numbers
count | tee "$work/produced" | TIDEMARK_TLS_CERT=$work/secrets/application.pem tidemark produce numbers --acks all >"$logs/producer.log" 2>&1 &
producer=$!
TIDEMARK_TLS_CERT=$work/secrets/application.pem tidemark consume numbers -o start >"$work/consumed" 2>"$logs/consumer.log" &
consumer=$!
await 60 test -s "$work/consumed"
processes >"$work/processes"

step "ZooKeeper is kept from applications, and from a wrong inventory"
read_zookeeper() { tidemark zk get /controller -z zk1:2281/tidemark --digest-file "$work/secrets/zookeeper.digest" --tls-cert "$work/secrets/$1.pem"; }
expect "a broker's certificate gets in" 0 "$(status_of read_zookeeper quorum/broker-1)"
expect "an application's does not" 5 "$(status_of read_zookeeper application)"
sed -i 's/^zk3 /#&/' "$work/inventory.ini"
play_refused 'names other members' configure
sed -i 's/^#zk3/zk3/' "$work/inventory.ini"

step rolling-restart.yml
play rolling-restart
expect_restarts 3

step upgrade.yml
play upgrade -e "tidemark_version=$next_version"
expect_version "$next_version"
expect_restarts 3

step rollback.yml
play rollback -e tidemark_tarball=/nonexistent
expect_version "$version"
expect_restarts 3

step "configure.yml with a flag that no JVM starts with, and again without"
play_refused 'Unrecognized VM option' configure --limit broker2,broker3 -e tidemark_jvm_flags=-XX:+Nonsense
play configure
expect_restarts 1

step certs.yml
certificates >"$work/certificates"
play certs
expect "six hosts show new certificates" 6 "$(certificates | grep -cvxFf "$work/certificates")"
expect_restarts 0

step add-broker.yml
echo 'broker4 tidemark_broker_id=4' >>"$work/inventory.ini"
play add-broker -e broker=broker4
tidemark broker list --all
expect "each broker holds 6 of the 24 replicas" 4 "$(tidemark broker list --all -o jsonl | grep -c '"replicas":6,')"
expect_restarts 0

step decommission.yml
play decommission -e broker=broker1
sed -i /^broker1/d "$work/inventory.ini"
tidemark broker list --all
expect "brokers 2, 3 and 4 are left" '2 3 4' "$(tidemark broker list -o name | xargs)"
expect "Prometheus scrapes all that is left" 0 "$(status_of await 60 holds 'sum(up{cluster="tidemark"}) == 6')"

step backup-zk.yml
play backup-zk
expect "three archives are fetched" 3 "$(find "$work/backups" -name '*.tar.gz' | wc -l)"

outage broker4
outage zk2
outage "broker$(tidemark cluster controller show -o name)" zk3

step "what the application saw"
touch "$work/stop"
wait "$producer" || fail "the producer: $(cat "$logs/producer.log")"
await 60 has_consumed "$(wc -l <"$work/produced")" || fail "the consumer lacks records: $(cat "$logs/consumer.log")"
grep -hv " records, .*/s$" "$logs"/{producer,consumer}.log
expect "the consumer got each record once" "$(cksum <"$work/produced")" "$(sort -n "$work/consumed" | cksum)"
expect "the log holds each record once" "$(cksum <"$work/produced")" "$(tidemark consume numbers -o start -e | sort -n | cksum)"

keep_logs "$logs"
# The password, and a line of each private key.
{ cut -d : -f 2 "$work/secrets/zookeeper.digest" && sed -sn 3p "$work"/secrets/{,quorum/}*.{pem,key}; } >"$work/secret-lines"
expect "no secret is in the logs of hosts, application or Ansible" '' "$(grep -rlFf "$work/secret-lines" "$logs")"
