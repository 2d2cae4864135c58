package io.tidemark.chaos.network;

import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Carries one direction of a connection over a link, in order. It holds the link's window at most; then the sender waits. For one thread. */
final class Relay {
    /** How soon packets under way notice that their link is healed. */
    private static final long MAX_WAIT_MS = 50;

    private final Socket from;
    private final Socket to;
    private final Link link;
    private final Clock clock;
    private final IntConsumer firstByte;
    private final byte[] buffer = new byte[Link.MAX_PACKET_BYTES];
    private final Deque<Packet> underWay = new ArrayDeque<>();
    private int bytesUnderWay;
    private boolean begun;
    private boolean ended;

    private record Packet(ByteBuffer bytes, long arrivalNs) {}

    Relay(Socket from, Socket to, Link link, Clock clock, IntConsumer firstByte) {
        this.firstByte = firstByte;
        this.from = from;
        this.to = to;
        this.link = link;
        this.clock = clock;
    }

    /** Returns when the sender has ended and all that it sent has arrived. */
    void run() throws InterruptedException {
        while (!ended || !underWay.isEmpty()) {
            Packet first = underWay.peek();
            if (first == null) {
                receive(0);
                continue;
            }
            long leftNs = link.isDegraded() ? first.arrivalNs() - clock.monotonicNs() : 0;
            int waitMs = (int) Math.min(MAX_WAIT_MS, TimeUnit.NANOSECONDS.toMillis(leftNs) + 1);
            if (leftNs <= 0) {
                deliver(underWay.remove().bytes().array());
            } else if (ended || bytesUnderWay + link.packetBytes() > link.windowBytes()) {
                link.awaitHeal(waitMs);
            } else {
                receive(waitMs);
            }
        }
        // The news of the end has to cross the link too.
        link.awaitUncut();
    }

    private void receive(int timeoutMs) {
        try {
            from.setSoTimeout(timeoutMs);
            int count = from.getInputStream().read(buffer, 0, link.packetBytes());
            ended = count < 0;
            if (count > 0 && !begun) {
                begun = true;
                firstByte.accept(buffer[0]);
            }
            if (!ended) {
                underWay.add(new Packet(
                        ByteBuffer.wrap(Arrays.copyOf(buffer, count)), link.arrivalNs(count, clock.monotonicNs())));
                bytesUnderWay += count;
            }
        } catch (IOException e) {
            ended = !(e instanceof SocketTimeoutException);
        }
    }

    private void deliver(byte[] bytes) throws InterruptedException {
        link.awaitUncut();
        bytesUnderWay -= bytes.length;
        try {
            to.getOutputStream().write(bytes);
        } catch (IOException gone) {
            // The relay of the other direction meets the same end, and tells the sender when its link lets it.
        }
    }
}
