package io.tidemark.systemtests;

import io.tidemark.chaos.machine.Shell;

/**
 * A network namespace, joined to this one by a pair of virtual interfaces. Needs root and {@code ip}.
 *
 * @param near the address of this side
 * @param far the address inside, in the same /30
 */
record FarHost(String namespace, String near, String far) {
    /** Goes before a command that is to run there; ends with a space. */
    String inside() {
        return "ip netns exec " + namespace + " ";
    }

    void create() {
        Shell.run("ip netns add " + namespace);
        Shell.run("ip link add " + namespace + " type veth peer name far netns " + namespace);
        Shell.run("ip address add " + near + "/30 dev " + namespace);
        Shell.run("ip link set " + namespace + " up");
        Shell.run(inside() + "ip address add " + far + "/30 dev far");
        Shell.run(inside() + "ip link set far up");
        Shell.run(inside() + "ip link set lo up");
    }

    /** Changes its packet filter. */
    void nft(String commands) {
        Shell.run(inside() + "nft '" + commands + "'");
    }

    void delete() {
        try {
            Shell.run("ip link delete " + namespace);
        } finally {
            Shell.run("ip netns delete " + namespace);
        }
    }
}
