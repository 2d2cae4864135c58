# shellcheck shell=bash
# Sourced by forms: the check between two restarts, on reports of "cluster health" that hosts are hard to bring to.
: "${work:?}" "${playbooks:?}"

# gate RESTARTED problems|warnings KIND REPORTERS: whether broker 1's check "stops", "warns" of that finding, or is "silent".
gate() {
  local result
  cat >"$work/report" <<END
#!/bin/sh
echo '{"brokers": [{"id": 1}], "problems": [], "$2": [{"kind": "$3", "text": "$4: cause"}]}'
END
  chmod +x "$work/report"
  result=$(/usr/bin/python3 "$playbooks/roles/tidemark/library/tidemark_in_sync.py" <<END
{"ANSIBLE_MODULE_ARGS": {"admin": "$work/report", "broker": 1, "restarted": $1, "checks": 1, "timeout": 0}}
END
  ) || true
  case $result in
    *'"obstacles": ["'"$3"*) echo stops ;;
    *'"warnings": ["'"$3"*) echo warns ;;
    *) echo silent ;;
  esac
}

step "the check between two restarts"
expect "a restarted broker's hand-over stops it" stops "$(gate true warnings coordinator-handed-over 'brokers 1, 2')"
expect "another broker's does not" warns "$(gate true warnings coordinator-handed-over 'broker 11')"
expect "nor one without a restart" warns "$(gate false warnings coordinator-handed-over 'broker 1')"
for kind in coordinator-unavailable token-keys-unavailable keytab-unusable; do
  expect "$kind stops it" stops "$(gate true problems "$kind" 'broker 1')"
done
expect "another broker's keytab does not" warns "$(gate true problems keytab-unusable 'broker 2')"
expect "nor do stalled dead letters" warns "$(gate true problems dead-letters-stalled 'broker 1')"
for kind in coordinator-state-unreadable deletions-waiting replica-outdated replicas-differ broker-slow broker-gone queue-at-limit; do
  expect "$kind is printed" warns "$(gate true warnings "$kind" 'broker 1')"
done
