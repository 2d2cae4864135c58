package io.tidemark.model;

import java.util.List;

/**
 * What an operator asks to be moved, and how fast. The controller accepts all of it or nothing.
 *
 * @param id chosen by the caller, so that a call whose outcome is unknown may be repeated; letters, digits and dashes
 * @param owner who asked, for people
 * @param throttleBytesPerSecond what each broker may send, and receive, for replicas that are being added; or {@link #UNTHROTTLED}
 * @param batchSize how many partitions move at once, at least 1
 * @param movesPerBroker how many of them one broker sends or receives at once; or {@link #UNCAPPED}
 * @param window outside of which nothing begins and nothing is copied, by the controller's clock
 * @param moves in the order in which they begin
 */
public record ReassignmentSpec(
        String id,
        String owner,
        long throttleBytesPerSecond,
        int batchSize,
        int movesPerBroker,
        DailyWindow window,
        List<PartitionMove> moves) {
    /** The throttle of copies that go as fast as they can. */
    public static final long UNTHROTTLED = 0;

    /** As many moves for each broker as the batch has. */
    public static final int UNCAPPED = 0;

    /** The most moves that the controller accepts as one reassignment. */
    public static final int MAX_MOVES = 5_000;

    public ReassignmentSpec {
        moves = List.copyOf(moves);
    }

    /** One that runs at any time of day, with no cap for each broker. */
    public ReassignmentSpec(
            String id, String owner, long throttleBytesPerSecond, int batchSize, List<PartitionMove> moves) {
        this(id, owner, throttleBytesPerSecond, batchSize, UNCAPPED, DailyWindow.ALWAYS, moves);
    }

    /** The same with other moves. */
    public ReassignmentSpec withMoves(List<PartitionMove> others) {
        return new ReassignmentSpec(id, owner, throttleBytesPerSecond, batchSize, movesPerBroker, window, others);
    }
}
