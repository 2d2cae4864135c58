package io.tidemark.sim.cli;

import static io.tidemark.sim.plan.FaultFamily.DAMAGE;
import static io.tidemark.sim.plan.FaultFamily.DISK;
import static io.tidemark.sim.plan.FaultFamily.NETWORK;
import static io.tidemark.sim.plan.FaultFamily.OPERATOR;
import static io.tidemark.sim.plan.FaultFamily.PROCESS;
import static io.tidemark.sim.plan.FaultFamily.REASSIGNMENT;
import static io.tidemark.sim.plan.FaultFamily.SOURCE;
import static io.tidemark.sim.plan.FaultFamily.STORE;
import static io.tidemark.sim.plan.FaultFamily.ZOOKEEPER;

import io.tidemark.model.SafetyRule;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.RestoreSequence;

/**
 * Says for each planted fault what a plan needs to show it. It names no seeds, since any change of timing would move them. A fault without
 * an entry is searched in all plans of its subject.
 */
final class SearchSpaces {
    /** Without groups, transactions, tiers and mirrors, which make a run several times as long. */
    static final SearchSpace PLAIN = workloads(0, 0, 0, 0);

    private static final SearchSpace GROUPS = workloads(1, 0, 0, 0).lacking("deletions");
    private static final SearchSpace TRANSACTIONS = workloads(0, 1, 0, 0).lacking("deletions");
    private static final SearchSpace TIERS =
            workloads(0, 0, 1, 0).having("cleanup delete").lacking("deletions");
    private static final SearchSpace MIRRORS = workloads(0, 0, 0, 1);

    /** One step, which the condition makes an episode. */
    private static final SearchSpace EPISODE =
            PLAIN.steps(1).only(NETWORK, PROCESS, ZOOKEEPER, OPERATOR).lacking("deletions");

    private static final SearchSpace ABSENCE =
            PLAIN.steps(1).only(PROCESS, OPERATOR).having("deletions");

    private static final SearchSpace SILENCE = PLAIN.steps(1);

    private SearchSpaces() {}

    static SearchSpace of(SafetyRule rule) {
        return switch (rule.rule().charAt(0)) {
            case 'G' -> ofGroups(rule);
            case 'T' -> ofTransactions(rule);
            case 'W' -> ofQueues(rule);
            case 'F' -> ofReads(rule);
            case 'Q' -> PLAIN.only(NETWORK, OPERATOR).having("quota at");
            case 'R' -> ofTiers(rule);
            case 'M' -> ofMirrors(rule);
            default ->
                switch (rule.rule()) {
                    case "I23" -> ofRestores(rule);
                    case "I27" -> ofAbsences(rule);
                    default -> ofReplication(rule);
                };
        };
    }

    private static SearchSpace ofReplication(SafetyRule rule) {
        return switch (rule) {
            case FETCH_IN_ONE_EPOCH, BATCH_NOT_ABOVE_FETCH -> SearchSpace.of(RareSequence.LATE_FETCH);
            case PROGRESS_OF_THIS_EPOCH -> SearchSpace.of(RareSequence.LEADER_RETURNS);
            case EPOCH_WALK -> EPISODE.inOrder("hold fetch-answer", "transfer", "transfer");
            case JOIN_FROM_EPOCH_START, FOLLOWER_KEEPS_HIGH_WATERMARK ->
                EPISODE.having("hold fetch-answer.*\n.*hold fetch .*\n.*hold fetch-answer.*\n.*transfer");
            case GROWTH_WHEN_PROPOSED, GATE_COUNTS_CONFIRMED -> EPISODE.inOrder("hold propose", "hold fetch-answer");
            case REFUSAL_RAISES_EPOCH ->
                EPISODE.inOrder("zk-cut-replies", "zk-expire", "duplicate", "hold fetch-answer");
            case PUSH_FOR_THIS_LIFE -> EPISODE.inOrder("hold push", "zk-expire", "crash");
            case WRITE_CHECKS_EPOCH -> EPISODE.inOrder("detection fast", "zk-cut controller", "crash controller");
            case LOWERED_MIN_ISR_CLEARS ->
                PLAIN.only(PROCESS, OPERATOR).inOrder("brokers 3 min.insync.replicas 2", "crash", "crash", "min-isr 1");
            case PROPOSED_EPOCH_IS_LIVE -> SearchSpace.of(RareSequence.WIPED_WHILE_PROPOSED);
            case NEW_LOGS_NEW_INCARNATION, VOID_STAYS_ON_RECORD -> PLAIN.having("flush async", "power-loss 1 2 3");
            case NEW_INCARNATION_LEAVES_ISR, STAYING_ENTRY_COPIED ->
                PLAIN.steps(2).only(DISK).having("wipe");
            case SYNC_COUNTS_FORCED -> PLAIN.having("flush sync");
            case CLEAN_BELOW_HW, CLEANER_KEEPS_QUIET_KEYS -> PLAIN.having("cleanup compact");
            case TERM_STARTS_FROM_ZOOKEEPER ->
                PLAIN.only(ZOOKEEPER, OPERATOR).inOrder("zk-expire controller", "zk-expire controller");
            case DOUBT_ENDS_TERM ->
                PLAIN.only(ZOOKEEPER, OPERATOR).inOrder("zk-lose-reply controller", "transfer", "transfer");
            case UNRESPONSIVE_LEADER_REPLACED -> PLAIN.steps(1).having("at 150ms (isolate|unreachable) leader");
            case SLOW_KEEPS_TWO_COPIES -> PLAIN.steps(1).having("slow 10ms", "at 0ms min-isr");
            case ADVICE_DEMOTES_NO_SILENT -> SILENCE.having("autopilot advise", "at 151ms (isolate|pause)");
            case OWN_PAUSE_IS_NO_SILENCE -> SILENCE.having("autopilot repair", "at 151ms hang.*\n.*pause controller");
            case SILENT_ONLY_IF_ALONE -> SILENCE.having("autopilot repair", "at 151ms hang 1.*\n.*hang 2");
            case ONE_FAST_DEMOTION -> SILENCE.having("autopilot repair", "at 151ms (isolate \\d).*\n.*\\1");
            case CLOCK_IS_CHECKED -> PLAIN.having("wrong-clock");
            default -> ofMoves(rule);
        };
    }

    private static SearchSpace ofMoves(SafetyRule rule) {
        return switch (rule) {
            case ADVICE_CHANGES_NOTHING -> SearchSpace.of(RareSequence.REBUILD_TURNED_OFF);
            case HOLD_STOPS_MOVES -> SearchSpace.of(RareSequence.UPGRADE_IN_REBUILD);
            case GONE_BY_MONOTONIC_TIME -> SearchSpace.of(RareSequence.CLOCK_JUMPS_IN_OUTAGE);
            case OPERATOR_GOES_FIRST -> SearchSpace.of(RareSequence.OPERATOR_JOINS_REBUILD);
            case DEAD_TARGET_IS_REPLANNED -> SearchSpace.of(RareSequence.RECEIVER_IS_LOST);
            case REPAIR_KEEPS_NEW_COPY -> SearchSpace.of(RareSequence.SECOND_LOSS_IN_RELIEF);
            case PLAN_COUNTS_LOCAL_SIZE -> SearchSpace.of(RareSequence.NO_ROOM_FOR_LOCAL_LOG);
            case RATE_SURVIVES_LEADER_CHANGE -> SearchSpace.of(RareSequence.LEADER_RETURNS_BEFORE_TUNING);
            default -> PLAIN;
        };
    }

    private static SearchSpace ofRestores(SafetyRule rule) {
        return switch (rule) {
            case RESTORE_IS_NOTICED, MARK_IS_STORED, COLD_START_RAISES_EPOCHS ->
                SearchSpace.of(RestoreSequence.STALE_LEADER_WRITES);
            case ANNOUNCEMENT_FENCES -> SearchSpace.of(RestoreSequence.STALE_LEADER_STARTS_LAST);
            case APPEND_NEEDS_MIN_ISR -> SearchSpace.of(RestoreSequence.STALE_COORDINATOR);
            case INHERITED_COMMIT_YIELDS -> SearchSpace.of(RestoreSequence.STALE_LEADER_IDLES);
            case RESTORE_PAUSES_CLEANUP -> SearchSpace.of(RestoreSequence.OLDER_RETENTION);
            case COLD_START_ASKS_LOGS -> SearchSpace.of(RestoreSequence.ONLY_LOGS_KNOW);
            case RESTORED_EPOCHS_FOLLOW_CLOCK -> SearchSpace.of(RestoreSequence.DISKS_LOST);
            case ROLE_BELOW_CEILING -> SearchSpace.of(RestoreSequence.AHEAD_OF_CLOCK);
            case AHEAD_EPOCHS_FOLLOW_CLOCK -> SearchSpace.of(RestoreSequence.STALE_LEADER_IS_AHEAD);
            case RAISED_EPOCHS_FOLLOW_CLOCK -> SearchSpace.of(RestoreSequence.STALE_LEADER_GOES_AHEAD);
            case PRODUCER_IDS_FOLLOW_CLOCK -> SearchSpace.of(RestoreSequence.IDS_IN_NO_MARK);
            case RESTORE_LEAVES_GAP -> SearchSpace.of(RestoreSequence.CONTROLLERS_IN_NO_MARK);
            case ANNOUNCED_EPOCH_IS_STORED -> SearchSpace.of(RestoreSequence.TWICE);
            case ADOPTION_LEAVES_GAP -> SearchSpace.of(RestoreSequence.ADOPTION);
            case INHERITED_COMMIT_IS_RECORDED -> SearchSpace.of(RestoreSequence.INHERITED_COMMIT);
            case RESTART_IS_RECORDED -> SearchSpace.of(RestoreSequence.MIRROR_SKIPS);
            default -> SearchSpace.of(RestoreSequence.MIX);
        };
    }

    private static SearchSpace ofAbsences(SafetyRule rule) {
        return switch (rule) {
            case FOLLOWER_KEEPS_TOMBSTONES -> ABSENCE.inOrder("wait 600000ms", "crash", "crash", "crash");
            case FORGOTTEN_BOUND_IS_DURABLE -> ABSENCE.inOrder("then all-outdated", "crash", "crash", "crash");
            case OUTDATED_COPY_RESTARTS, RECOPIES_TAKE_TURNS -> ABSENCE.having("then all-outdated");
            case RECOPY_SPARES_ELECTABLE -> ABSENCE.having("then restore");
            case RECOPY_SPARES_LAST_COPY -> ABSENCE.having("then corrupt-leader");
            case ENDED_WAIT_IS_TOLD, INTERRUPTED_COPY_RESTARTS -> ABSENCE.having("then stalled-copy");
            default -> ABSENCE;
        };
    }

    private static SearchSpace ofGroups(SafetyRule rule) {
        return switch (rule) {
            case LATE_HEARTBEAT_RELEASES_NOTHING -> SearchSpace.of(RareSequence.LATE_HEARTBEATS);
            case UNLOAD_RESPONDS_TO_ALL -> SearchSpace.of(RareSequence.DEPOSED_DURING_JOIN);
            case LOAD_STARTS_SESSIONS -> GROUPS.having("consumer instance.* die");
            case CONVERSION_KEEPS_REVOKING, CONVERT_WHEN_STABLE, GUEST_TOLD_OF_FREED, LEADERLESS_LOAD_REBALANCES ->
                GROUPS.steps(2).only(NETWORK).having("group a consumer", "group a cooperative");
            case LOAD_DELETES_ORPHANS, LOAD_ISOLATES_UNREADABLE -> ABSENCE;
            case FAILED_LOAD_HANDS_OVER -> ABSENCE.having("then small-heap");
            default -> GROUPS;
        };
    }

    private static SearchSpace ofTransactions(SafetyRule rule) {
        return switch (rule) {
            case MARKER_APPLIED_ONCE -> SearchSpace.of(RareSequence.REPEATED_MARKERS);
            case MARKERS_AFTER_DECISION -> SearchSpace.of(RareSequence.LOST_DECISIONS);
            case APPEND_CHECKS_NUMBER -> SearchSpace.of(RareSequence.LATE_VERIFICATIONS);
            case MARKER_OUTLIVES_ABSENT_REPLICA -> SearchSpace.of(RareSequence.AWAY_FOR_MARKERS);
            case TXN_STATE_LOADED_EACH_TERM, UNKNOWN_OUTCOME_IS_NO_FAILURE ->
                SearchSpace.of(RareSequence.COORDINATOR_RETURNS);
            case END_CHECKS_EPOCH, TXN_RETRY_IS_RECOGNIZED -> TRANSACTIONS.only(NETWORK);
            case OFFSETS_PENDING_UNTIL_MARKER -> TRANSACTIONS.having("ms offsets");
            case TXN_STATE_IS_FLUSHED, TXN_RECORDS_ARE_FLUSHED, TXN_OFFSETS_ARE_FLUSHED ->
                TRANSACTIONS.steps(2).only(DISK).having("brokers 3.*flush async", "power-loss 1 2 3", "ms offsets");
            default -> TRANSACTIONS;
        };
    }

    private static SearchSpace ofQueues(SafetyRule rule) {
        SearchSpace queues = withQueue(PLAIN);
        SearchSpace calm = queues.steps(4).only();
        return switch (rule) {
            case SHARE_ACK_WHEN_SAVED, DELIVERY_WHEN_SAVED, SAVE_CHECKS_TOKEN, SAVE_CHECKS_SEQUENCE ->
                SearchSpace.of(RareSequence.LATE_SAVES);
            case ACK_CHECKS_HOLDER -> SearchSpace.of(RareSequence.LOCKS_EXPIRE);
            case CLAIM_RETIRES_NOTHING, CLAIM_KEEPS_DELAY, DEAD_UNTIL_COPIED ->
                SearchSpace.of(RareSequence.QUEUE_CHANGES_LEADERS);
            case CLAIM_CHECKS_EPOCH ->
                queues.steps(1)
                        .only(PROCESS, ZOOKEEPER, OPERATOR)
                        .having("unclean")
                        .lacking("seek");
            case ADDED_PARTITION_FROM_START -> calm.having("latest.* grow");
            case SHARE_SKIPS_ABORTED -> withQueue(TRANSACTIONS).steps(2).only().having("read-committed");
            case LIMIT_CUTS_BATCH -> calm.having("unfinished \\d ");
            default -> calm;
        };
    }

    private static SearchSpace withQueue(SearchSpace space) {
        return SearchSpace.of(space.plans().mix().withQueuesOneIn(1)).having("queue lock");
    }

    private static SearchSpace ofReads(SafetyRule rule) {
        SearchSpace damage = PLAIN.only(DAMAGE, OPERATOR).having("cleanup delete");
        return switch (rule) {
            // Only a run with transactions has READ_COMMITTED, and a model of Kafka's consumer.
            case FOLLOWER_SERVES_STABLE -> TRANSACTIONS.having("racks 3");
            case ONLY_LEADER_REJECTS_OFFSET -> TRANSACTIONS.only(NETWORK).having("racks 3", "txn-consumer.*kafka");
            case DAMAGED_LEADER_HOLDS_READERS -> damage.steps(20).only(DAMAGE).having("racks", "flip-bits leader");
            case REJECTING_LEADER_IS_CONFIRMED -> PLAIN.only(NETWORK, PROCESS).having("racks");
            case SEARCH_REMEMBERS_DAMAGE -> damage.having("flip-bits leader\n.*search-by-time");
            default -> PLAIN.having("racks 3");
        };
    }

    private static SearchSpace ofTiers(SafetyRule rule) {
        // A finale brings its own faults.
        SearchSpace calm = TIERS.steps(2).only();
        SearchSpace hung = calm.having("finale hung-store");
        SearchSpace loss = TIERS.only(STORE, OPERATOR).having("lose-objects", "retention 0 0ms", "finale none");
        return switch (rule) {
            case CLAIM_BEFORE_LIST -> SearchSpace.of(RareSequence.OVERTAKEN_UPLOADER);
            case LIST_CONFIRMS_MANIFEST -> SearchSpace.of(RareSequence.DEPOSED_UPLOADER);
            case LOSS_WAITS_FOR_TIER, EMPTY_LOG_WAITS_FOR_TIER ->
                TIERS.only(DISK).having("wipe 1.*\n.*wipe 2.*\n.*wipe 3");
            case RESTART_KEEPS_PRODUCERS -> TIERS.only(DISK).having("wipe");
            case UPLOAD_NEEDS_MIN_ISR -> TIERS.having("brokers 3 min.insync.replicas 2", "finale none");
            case PART_LISTS_LATER_ABORTS -> workloads(0, 1, 1, 0).only();
            case ONLY_LOSS_WAITS -> hung;
            case START_IS_RECORDED_FIRST, RETENTION_NEEDS_NO_STORE, EARLIEST_NEEDS_NO_STORE ->
                hung.lacking("retention 0 0ms");
            case FOLLOWER_COPIES_WITHOUT_STORE -> hung.having("retention 0 0ms");
            case FOLLOWER_YIELDS_TIER_READS -> hung.having("racks");
            case RESTORE_RAISES_GENERATION -> calm.having("finale restore");
            case LEADER_SENDS_RESTART_POINT -> calm.having("finale long-outage");
            case LEADER_WITHOUT_STORE_HANDS_OVER ->
                calm.only(NETWORK, PROCESS, REASSIGNMENT).having("unresponsive", "finale long-outage");
            case ABSENT_IS_NOT_DELETED -> loss.having("hand-over");
            case LOST_OBJECTS_ARE_NOTICED, LOSS_STOPS_EVICTION, LOST_PARTS_ARE_UPLOADED -> loss;
            case FOLLOWER_KEEPS_LAST_COPY, RESTART_ASKS_THE_STORE, LEVEL_FOLLOWER_NEEDS_NO_STORE ->
                calm.having("finale absent-follower");
            case LOSS_KEEPS_RECORDED_START,
                    REPLICA_STORES_DELETION,
                    NEW_TIER_OWES_NO_EVICTED,
                    SWEEP_SKIPS_DELETED_KEYS -> calm.having("finale gap");
            case OBJECT_IS_PUT_ONCE -> TIERS.only(STORE).having("flaky 120");
            default -> TIERS;
        };
    }

    private static SearchSpace ofMirrors(SafetyRule rule) {
        SearchSpace link = MIRRORS.steps(4).only(SOURCE, OPERATOR);
        SearchSpace kafka = link.having("mirror-of kafka", "cleanup delete");
        return switch (rule) {
            case SOURCE_HAS_LAST_EPOCH -> kafka.only(SOURCE).having("source cut.*\n.*source elect-unclean");
            case RESTART_AT_SOURCE_START -> kafka.only(SOURCE).having("source cut.*\n.*source trim-all");
            case EPOCH_KEEPS_ITS_MARGIN -> SearchSpace.of(RareSequence.SOURCE_JUST_AHEAD);
            case STOP_IS_CONFIRMED -> SearchSpace.of(RareSequence.WRONG_EPOCH_END);
            case LAG_IS_CONFIRMED -> kafka.only(SOURCE).having("source quota");
            case PROOF_NEEDS_LOG_END -> kafka.having("source stall");
            case FENCE_HOLDS_AT_APPEND -> link.having("mirror-of tidemark", "source stall");
            case SWITCH_NEEDS_ITS_PROOF -> kafka.having("link delay-switch");
            case SWITCH_ABORTS_COPIED, FAILOVER_KEEPS_PRODUCERS ->
                kafka.steps(3).only(OPERATOR).having("link failover");
            case OFFSET_WITHIN_MIRROR, COMMITS_MOVE_GROUP -> kafka.having("link move-group");
            case MOVE_AWAITS_MIRROR -> kafka.having("link move-group", "source (quota|lag)");
            case SOURCE_EPOCH_IS_PASSED -> kafka.lacking("first-epoch 0");
            case UNCOPIED_SETTING_BLOCKS, UNCOPIED_SETTING_KEEPS_ALL ->
                kafka.only(OPERATOR).having("link promote-unprotected");
            // These need the finale of a mirror that still copies.
            case REMOVED_POSITION_FAILS,
                    RESET_AWAITS_CONSUMERS,
                    RESET_MOVES_OWN_OFFSETS,
                    OWN_EPOCH_STAYS_OPEN,
                    COPY_NEEDS_NO_SOURCE_START,
                    PAUSE_RECHECKS_TOPIC_ID -> kafka.steps(0).only().having("mirror-of kafka-2.8");
            default -> MIRRORS;
        };
    }

    /** Each is 1 if all plans have it, and 0 if none has. */
    private static SearchSpace workloads(int groups, int transactions, int tiers, int mirrors) {
        Mix mix = Mix.ORDINARY;
        return SearchSpace.of(new Mix(
                mix.families(),
                mix.steps(),
                mix.rules(),
                mix.truncation(),
                groups,
                transactions,
                tiers,
                mirrors,
                0,
                0));
    }
}
