"""Waits until the next broker can be restarted safely, by the report of "cluster health". Changes nothing.

That asks less than a healthy cluster: a store that is down or a wrong clock is no worse after a restart, and a restart may be the fix.
The report is read here, not by an option of the command, because after a rollback the command is an earlier release's.
"""

from __future__ import annotations

import json
import re
import time

from ansible.module_utils.basic import AnsibleModule

OF_REPLICATION = {
    "no-controller",
    "offline",
    "under-min-isr",
    "under-replicated",
    "broker-missing",
    "broker-silent",
    "broker-unresponsive",
    "disagreement",
}
# A broker with one of these turns clients away. If the restart is the cause, the same would happen to each further broker.
# Another broker's keytab is no obstacle, since configure.yml replaces it only in that broker's turn.
# Nor are dead-letters-stalled and queue-at-limit: they come from a queue's settings or members, and a restart loses none of its records.
OF_THIS_BROKER = {"coordinator-unavailable", "token-keys-unavailable", "keytab-unusable"}
# Only a warning while another broker can load the partition. After the same restart of each, perhaps none could.
# Unreadable coordinator state is no obstacle: it outlasts restarts, and another version may be what can read it.
OF_A_RESTARTED_BROKER = OF_THIS_BROKER | {"coordinator-handed-over"}


def reporters(problem: dict[str, str]) -> list[int]:
    """A broker's own finding begins with "broker 1: " or "brokers 1, 2: "."""
    prefix = re.match(r"brokers? ([0-9, ]+): ", problem["text"])
    return [int(broker) for broker in prefix.group(1).split(",")] if prefix else []


def is_obstacle(problem: dict[str, str], broker: int, restarted: bool) -> bool:
    own = OF_A_RESTARTED_BROKER if restarted else OF_THIS_BROKER
    return problem["kind"] in OF_REPLICATION or (problem["kind"] in own and broker in reporters(problem))


def check(module: AnsibleModule) -> tuple[list[str], list[str]]:
    """Returns the obstacles, and the other problems and warnings."""
    _, output, errors = module.run_command([module.params["admin"], "cluster", "health", "-o", "json"])
    try:
        report = json.loads(output)
        problems, live = report["problems"], [broker["id"] for broker in report["brokers"]]
    except (ValueError, KeyError):
        return [errors.strip() or output.strip()], []
    broker = module.params["broker"]
    obstacles, others = [] if broker in live else [f"broker {broker} is not live"], []
    for problem in problems + report.get("warnings", []):
        (obstacles if is_obstacle(problem, broker, module.params["restarted"]) else others).append(f"{problem['kind']}: {problem['text']}")
    return obstacles, others


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "admin": {"type": "path", "required": True},
            "broker": {"type": "int", "required": True},
            "restarted": {"type": "bool", "default": False},
            "checks": {"type": "int", "required": True},
            "timeout": {"type": "int", "required": True},
        }
    )
    deadline = time.monotonic() + module.params["timeout"]
    good = 0
    while True:
        obstacles, others = check(module)
        good = 0 if obstacles else good + 1
        if good >= module.params["checks"]:
            module.exit_json(changed=False, warnings=others[:20])
        if obstacles and time.monotonic() > deadline:
            module.fail_json(msg=f"the cluster is not in sync after {module.params['timeout']} s", obstacles=obstacles[:20])
        time.sleep(1)


if __name__ == "__main__":
    main()
