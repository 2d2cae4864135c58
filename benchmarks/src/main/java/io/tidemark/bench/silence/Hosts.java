package io.tidemark.bench.silence;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Three network namespaces on a bridge. The bridge is in this process's namespace, which must be a new one. None has a name, so all vanish
 * with their processes.
 */
final class Hosts {
    static final List<Integer> IDS = List.of(1, 2, 3);

    /** The host of this process and its clients. */
    static final int OWN = 9;

    private static final int CONNECT_TIMEOUT_MS = 100;

    private final List<Process> holders = new ArrayList<>();

    Hosts() throws IOException, InterruptedException {
        if (!run(List.of("ip", "-o", "address")).isBlank()) {
            throw new IllegalStateException("this needs an empty network namespace: start it with benchmarks/silence");
        }
        ip(OWN, "link add eth0 type bridge");
        ip(OWN, "link add nowhere up type bridge");
        configure(OWN);
        for (int id : IDS) {
            Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo && exec cat").start();
            if (holder.getInputStream().read() < 0) {
                throw new IOException("unshare cannot create a network namespace");
            }
            holders.add(holder);
            ip(OWN, "link add host" + id + " type veth peer name eth0 netns " + holder.pid());
            ip(OWN, "link set host" + id + " master eth0 up");
            configure(id);
        }
    }

    /** In the range that is reserved for benchmarks (RFC 2544). */
    static String address(int id) {
        return "198.18.0." + id;
    }

    static String addresses(int port) {
        return IDS.stream().map(id -> address(id) + ":" + port).collect(Collectors.joining(","));
    }

    /** The command line that runs a command on that host, without a process between. */
    List<String> on(int id, List<String> command) {
        List<String> words = new ArrayList<>();
        if (id != OWN) {
            words.addAll(List.of(
                    "nsenter",
                    "--net",
                    "--target",
                    Long.toString(holders.get(id - 1).pid())));
        }
        words.addAll(command);
        return words;
    }

    /** On a bridge of its own, a host loses all packets in both directions, and its link stays up. */
    void setForwarding(int id, boolean forwards) throws IOException, InterruptedException {
        ip(OWN, "link set host" + id + " master " + (forwards ? "eth0" : "nowhere"));
    }

    /** Whether an attempt to connect gets no response. Throws if it gets an error. */
    static boolean isSilent(int id, int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address(id), port), CONNECT_TIMEOUT_MS);
            return false;
        } catch (SocketTimeoutException e) {
            return true;
        }
    }

    private void configure(int id) throws IOException, InterruptedException {
        ip(id, "link set lo up");
        ip(id, "link set eth0 address " + hardwareAddress(id) + " up");
        ip(id, "address add " + address(id) + "/24 dev eth0");
        // A failed ARP request would tell the sender that the host is gone.
        for (int other : List.of(1, 2, 3, OWN)) {
            ip(id, "neighbour add " + address(other) + " lladdr " + hardwareAddress(other) + " dev eth0");
        }
    }

    private static String hardwareAddress(int id) {
        return "02:00:00:00:00:0" + id;
    }

    private void ip(int id, String arguments) throws IOException, InterruptedException {
        run(on(id, List.of(("ip " + arguments).split(" ", -1))));
    }

    /** Returns the output of a command that must succeed. */
    static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }
}
