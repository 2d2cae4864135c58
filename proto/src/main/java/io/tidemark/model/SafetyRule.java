package io.tidemark.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules without which an acknowledged record is lost, or two readers see different ones. Each is checked at one
 * place in the code. A broker keeps them all. Tests and the simulator waive one ({@link SafetyRules#without}) to show
 * that they would notice: the waived rule is a planted fault.
 *
 * <p>{@code docs/rules.md} lists the numbered rules that these belong to. One planted fault has no constant: truncation
 * to the high watermark is {@code replica.truncation=high-watermark}.
 *
 * <p>Two rules only back up another one, so waiving either alone loses nothing. Each is waived together with the rule
 * that {@link #shieldedBy} names.
 */
public enum SafetyRule {
    /**
     * A leader serves a follower's fetch only if both are in the same leader epoch. Without it only the role is
     * checked: a fetch from an earlier epoch acknowledges records that the follower has since truncated, and a follower
     * that does not know the new epoch receives that epoch's records.
     */
    FETCH_IN_ONE_EPOCH("I5", "no fetch-epoch check"),
    /**
     * The epoch of a follower's last record is compared with the leader's history before its fetch is processed.
     * Without it a follower keeps records that the leader never had, appends the leader's after them, and counts as
     * having both.
     */
    DIVERGENCE_FIRST("I5", "no last-epoch check"),
    /**
     * A leader forgets its followers' progress when its role ends. Without it a re-elected leader uses the progress
     * from its last leadership, and commits records that the followers have since truncated.
     */
    PROGRESS_OF_THIS_EPOCH("I6", "high watermark advance not fenced"),
    /**
     * A replica joins the in-sync set only with all records up to the start of the leader's epoch. Without it the
     * leader's high watermark is enough, which lags behind what was committed: the new member may lack committed
     * records, and be elected.
     */
    JOIN_FROM_EPOCH_START("I7", "in-sync set grows without the epoch-start rule"),
    /**
     * The high watermark waits for a member until the controller has removed it. Without it the leader stops waiting
     * when it proposes the removal, and the member can still be elected without the records committed meanwhile.
     */
    SHRINK_WHEN_CONFIRMED("I8", "shrink before confirmation"),
    /**
     * The high watermark waits for a new member before its proposal is sent. Without it the leader waits only after the
     * confirmation, and the member can be elected before that, without the records committed meanwhile.
     */
    GROWTH_WHEN_PROPOSED("I8", "growth counted late"),
    /**
     * The min-ISR gate counts members that are confirmed and not proposed for removal. Without it members proposed for
     * addition or removal count too, and records are acknowledged on fewer copies than the minimum.
     */
    GATE_COUNTS_CONFIRMED("I8", "in-flight member counted for the gate"),
    /**
     * Min ISR comes from the partition's state, where it changes in the same write as the eligible set. Without it a
     * leader uses its own {@code min.insync.replicas}, at the default of 1, and acknowledges records while the
     * controller assumes that the eligible replicas have them all.
     */
    MIN_ISR_OF_THE_STATE("I12", "min ISR from the configuration"),
    /**
     * A broker applies only pushes for its current broker epoch. Without it a delayed push for an earlier one makes a
     * restarted broker, which has forgotten its epochs, follow a deposed leader and truncate.
     */
    PUSH_FOR_THIS_LIFE("I10", "push for an older broker epoch obeyed after a restart"),
    /**
     * A follower accepts no batch whose leader epoch is above that of its fetch. Without it a later leader's records
     * are appended after records that this leader does not have. Shielded: a leader that keeps
     * {@link #FETCH_IN_ONE_EPOCH}, also when it reads for a delayed fetch, never sends such a batch.
     */
    BATCH_NOT_ABOVE_FETCH("I5", "batch above the fetch's epoch accepted", FETCH_IN_ONE_EPOCH),
    /**
     * A produce with acks=all is acknowledged when its records are below the high watermark. Without it the append is
     * enough, and the leader has the only copy.
     */
    ACK_WHEN_COMMITTED("I13", "acknowledged before the in-sync set has it"),
    /**
     * A broker that cannot prove that it still has the recorded logs gets a new incarnation. Without it a wiped or
     * shortened log inherits the ISR and eligible entries of the lost one, and is elected.
     */
    NEW_LOGS_NEW_INCARNATION("I11", "incarnation change ignored"),
    /**
     * A refused proposal gets a state with a greater partition epoch, and only such a state settles a proposal. Without
     * it the unchanged state is the response: the leader considers the proposal dead, a delayed copy of it is still
     * applied, and the leader does not wait for the member that joins.
     */
    REFUSAL_RAISES_EPOCH("I8", "proposal released by a refusal with an unchanged partition epoch"),
    /**
     * A void entry stays on record: it cannot be elected, and a recovery election waits for its broker. Without it the
     * entry is removed with its incarnation, and an election among the remaining replicas misses the longest log.
     */
    VOID_STAYS_ON_RECORD("I12", "void entry deleted instead of kept"),
    /**
     * Every change of the in-sync set recomputes the eligible set, including that of an election. Without it replicas
     * lost together with the old leader are not recorded, and a recovery election does not wait for them.
     */
    ELIGIBLE_ON_EVERY_CHANGE("I12", "eligible set not computed on an election"),
    /**
     * A broker with a new incarnation leaves the in-sync set even if its absence went unnoticed. Without it a follower
     * with an empty log stays in the set; a leader with a new incarnation is still removed.
     */
    NEW_INCARNATION_LEAVES_ISR("I11", "member of a new incarnation stays in the in-sync set"),
    /**
     * A committed proposal copies the recorded entry of every member that stays. Without it a void member becomes valid
     * through a proposal about another replica, and is elected with whatever log it has. Shielded: while
     * {@link #NEW_INCARNATION_LEAVES_ISR} is kept, a partition with a leader has no void member.
     */
    STAYING_ENTRY_COPIED(
            "I11", "committed proposal writes the new incarnation of a member that stays", NEW_INCARNATION_LEAVES_ISR),
    /**
     * With {@code log.flush.mode=sync} only a replica's flushed records count. Without it a power loss can remove
     * acknowledged records from every copy.
     */
    SYNC_COUNTS_FORCED("I12", "unflushed end counted in sync mode"),
    /**
     * The cleaner stays below the high watermark. Without it a committed record is removed in favour of a later one
     * with the same key, which is never committed and is truncated.
     */
    CLEAN_BELOW_HW("I25", "cleaning above the high watermark"),
    /**
     * A follower whose last epoch the leader does not have walks back through the epochs until both agree. Without it
     * the follower truncates to its own high watermark, which lags behind what was committed.
     */
    EPOCH_WALK("I3", "one look-up, then the high watermark"),
    /**
     * A member is added only if it fetched under the broker epoch of its current registration. Without it the log that
     * caught up may be gone: the broker joins, and is elected, with an empty one.
     */
    PROPOSED_EPOCH_IS_LIVE("I11", "member added under an earlier broker epoch"),
    /**
     * Lowering min ISR empties the eligible set. Without it replicas that left before the change are elected without
     * the records acknowledged since.
     */
    LOWERED_MIN_ISR_CLEARS("I12", "eligible set outlives a lowered min ISR"),

    /**
     * Every write of a controller checks the version of the controller epoch's node. Without it a deposed controller's
     * write in flight is applied, and its successor decides on a state that differs from the recorded one.
     */
    WRITE_CHECKS_EPOCH("I10", "no epoch check in the controller's write"),

    /**
     * A term starts from ZooKeeper's state alone. Without it a re-elected controller pushes the topics as it last knew
     * them, under an epoch that every broker accepts.
     */
    TERM_STARTS_FROM_ZOOKEEPER("I9", "memory from an earlier term"),

    /**
     * A lost connection or an unconfirmed write ends the term. Without it the write is treated as refused, as by a
     * client whose retry conflicts with its own first attempt, and the controller continues with stale node versions.
     */
    DOUBT_ENDS_TERM("I9", "write whose reply was lost taken for a conflict"),

    /** The autopilot's new replica stays once it is in sync. Without it a second failure deletes that copy, or blocks the move. */
    REPAIR_KEEPS_NEW_COPY("I21", "autopilot's move is reverted like an operator's"),

    /** The autopilot does only what its mode allows. Without it moves go on after an operator has turned it off. */
    ADVICE_CHANGES_NOTHING("A1", "autopilot acts in any mode"),

    /** The autopilot's moves wait under a hold. Without it they copy during an outage or an upgrade. */
    HOLD_STOPS_MOVES("A2", "autopilot's moves ignore holds"),

    /** A broker's time down is monotonic time. Without it a jump of the controller's clock empties a broker that only restarts. */
    GONE_BY_MONOTONIC_TIME("A3", "time down follows the wall clock"),

    /** The autopilot gives up a partition that anyone else moves. Without it operators are refused. */
    OPERATOR_GOES_FIRST("A5", "autopilot's move blocks an operator's"),

    /**
     * A restore of ZooKeeper is detected, epochs and producer ids rise above what it has forgotten, and the longest logs are elected.
     * Without it stale in-sync sets elect, leader epochs are used twice, and new records are dropped as another producer's retries.
     */
    RESTORE_IS_NOTICED("I23", "restore of ZooKeeper not detected"),

    /** A controller fences the partitions once a restore is announced. Without it a stale broker is elected although the restore is known. */
    ANNOUNCEMENT_FENCES("I23", "controller ignores an announced restore"),

    /** Nothing is appended with acks=all below min ISR. Without it a lone stale coordinator's barrier outranks the offsets that it lacks. */
    APPEND_NEEDS_MIN_ISR("I23", "append with acks=all below min ISR"),

    /** A broker stores how far it has seen the cluster get. Without it a restarted broker does not detect a restore. */
    MARK_IS_STORED("I23", "broker does not write its mark"),

    /** A cold controller compares the logs with ZooKeeper. Without it a restore that no mark shows goes undetected. */
    COLD_START_ASKS_LOGS("I23", "cold controller elects without asking the logs"),

    /** A cold start raises epochs to the clock's floor. Without it a broker that cannot detect a restore repeats an epoch. */
    COLD_START_RAISES_EPOCHS("I23", "cold start continues ZooKeeper's epochs"),

    /** A cold start also raises epochs that are ahead of the clock. Without it a broker that cannot detect a restore repeats them. */
    AHEAD_EPOCHS_FOLLOW_CLOCK("I23", "cold start continues epochs that are ahead of the clock"),

    /** The epoch to which a mirror rises depends on the time. Without it an undetected restore leads to the same one again. */
    RAISED_EPOCHS_FOLLOW_CLOCK("I23", "mirror's epoch follows only its source's"),

    /** A restore raises epochs to the clock's floor. Without it epochs that only lost disks knew are used again. */
    RESTORED_EPOCHS_FOLLOW_CLOCK("I23", "epochs after a restore ignore the clock"),

    /** A broker takes no role above its durable ceiling. Without it a restore repeats epochs that were ahead of the clock. */
    ROLE_BELOW_CEILING("I23", "role in an epoch that no disk covers"),

    /** Each controller continues producer ids from the clock's floor. Without it a restore repeats ids that no mark has. */
    PRODUCER_IDS_FOLLOW_CLOCK("I23", "producer ids after a restore ignore the clock"),

    /** An announcement leaves a gap in the controller epochs. Without it those that no mark has are used again. */
    RESTORE_LEAVES_GAP("I23", "announcement continues the controller epochs"),

    /** A broker stores the controller epoch that it has announced. Without it a second restore repeats that epoch. */
    ANNOUNCED_EPOCH_IS_STORED("I23", "announced controller epoch is forgotten"),

    /** An adoption leaves a gap in the leader epochs. Without it those that no log has are used again. */
    ADOPTION_LEAVES_GAP("I23", "adoption continues the logs' epochs"),

    /** A leader records that it commits older batches. Without it a deposed leader's batches replace them after a restore. */
    INHERITED_COMMIT_IS_RECORDED("I23", "commit of older batches leaves no trace"),

    /** That record does not outrank later commits. Without it a stale broker that led for a moment truncates the others. */
    INHERITED_COMMIT_YIELDS("I23", "log ranked by an epoch without a write"),

    /** A log that restarts empty records the epoch. Without it a stale log wins after a restore, and offsets are used again. */
    RESTART_IS_RECORDED("I23", "empty log ranked below a stale one"),

    /** A restore pauses retention and compaction. Without it the backup's settings delete what later ones have kept. */
    RESTORE_PAUSES_CLEANUP("I23", "backup's retention applies at once"),

    /**
     * A leader that is registered but cannot serve is replaced. Without it nothing is lost, but its partitions take no write for as
     * long as its process lives.
     */
    UNRESPONSIVE_LEADER_REPLACED("I24", "leader that cannot serve stays"),

    /** A silent broker is demoted only in the modes that ask for it. Without it an upgrade changes how a cluster fails over. */
    ADVICE_DEMOTES_NO_SILENT("A1", "silent broker is demoted in the mode advise"),

    /** A broker's own pause confirms no report of silence. Without it the broker acts on a report that was withdrawn meanwhile. */
    OWN_PAUSE_IS_NO_SILENCE("A8", "observer's pause confirms a report"),

    /** A broker is silent only while no other is reported. Without it a stall of shared storage shrinks the in-sync sets. */
    SILENT_ONLY_IF_ALONE("A8", "stall of all demotes"),

    /** A process is demoted for silence once an hour. Without it one with regular pauses costs a failover for each. */
    ONE_FAST_DEMOTION("A9", "each silence demotes"),

    /**
     * A slow follower stays in an in-sync set that would otherwise have fewer than two members, or fewer than min ISR. Without it
     * records are acknowledged with one copy, or not at all, though no broker has failed.
     */
    SLOW_KEEPS_TWO_COPIES("A10", "slow follower leaves a set that needs it"),

    /**
     * A broker deletes by its wall clock, stores that time and raises epochs to it only if other machines agree with
     * it. Without it a leader whose clock is ahead applies retention early, and its followers adopt its log start.
     */
    CLOCK_IS_CHECKED("I26", "one machine's clock is trusted"),
    /**
     * A log is deleted only by a command that names it. Without it a broker deletes the logs that a push does not name.
     */
    ABSENCE_DELETES_NOTHING("I1", "absence deletes data"),

    /** A response about a group waits until the last write of that group is committed. Without it a failover loses an acknowledged commit. */
    RESPONSE_WHEN_COMMITTED("G1", "group response before its write is committed"),

    /** A load removes what a tombstone names. Without it deleted groups and former members return. */
    LOAD_APPLIES_TOMBSTONES("G2", "load skips tombstones"),

    /** A shard is loaded again after a failed write. Without it the shard keeps, and acknowledges, what its log lacks. */
    FAILED_WRITE_DROPS_SHARD("G2", "shard goes on after a failed write"),

    /** A KIP-848 member gets a partition only when no other holds it. Without it two members read it. */
    ASSIGNED_WHEN_RELEASED("G3", "partition assigned while another member holds it"),

    /** A KIP-848 member holds a partition until it confirms that it gave it up. Without it the next owner starts while it still reads. */
    REVOCATION_IS_CONFIRMED("G3", "partition released without its owner"),

    /** A heartbeat gives up no partition that its member got after sending it. Without it a delayed one hands over what is still being read. */
    LATE_HEARTBEAT_RELEASES_NOTHING("G3", "partition released by a late heartbeat"),

    /** A commit must come from a current member. Without it a fenced member overwrites the offsets of its successor. */
    COMMIT_CHECKS_MEMBER("G4", "commit of a fenced member accepted"),

    /** A static KIP-848 member replaces the one with its instance id, or is refused. Without it both are members. */
    INSTANCE_HAS_ONE_MEMBER("G4", "second member with one instance id"),

    /** A shard that is dropped fails the joins and syncs that wait. Without it they never get a response. */
    UNLOAD_RESPONDS_TO_ALL("G5", "waiting joins forgotten at an unload"),

    /** A load starts the session of each KIP-848 member. Without it one that died before the failover keeps its partitions forever. */
    LOAD_STARTS_SESSIONS("G6", "no sessions after a load"),

    /** A loaded classic group is stable in its stored generation. Without it each failover stops all members for a rebalance. */
    LOAD_KEEPS_GENERATION("G6", "rebalance after each load"),

    /** When its group leaves the classic protocol, a cooperative member keeps what it has not yet given up. */
    CONVERSION_KEEPS_REVOKING("G7", "conversion frees what a member still reads"),

    /** A classic group changes its protocol only between rebalances. */
    CONVERT_WHEN_STABLE("G8", "conversion during a rebalance"),

    /** A classic member of a KIP-848 group is told to join when a partition of its target is free. */
    GUEST_TOLD_OF_FREED("G8", "classic member not told of a free partition"),

    /** A group that has become classic and has no leader yet rebalances after a load. */
    LEADERLESS_LOAD_REBALANCES("G8", "group without a leader loaded as stable"),

    /** The last stable offset is the first offset of the oldest open transaction. Without it a record is read that is aborted later. */
    STABLE_AT_FIRST_OPEN_RECORD("T1", "last stable offset one too far"),

    /** A transaction is open until its marker is below the high watermark. Without it a reader gets records whose marker a failover removes. */
    STABLE_WHEN_MARKER_COMMITTED("T1", "last stable offset passes a marker above the high watermark"),

    /** The cleaner keeps a marker until every replica has it. Without it a replica that was away keeps the transaction open forever. */
    MARKER_OUTLIVES_ABSENT_REPLICA("T1", "marker cleaned before every replica has it"),

    /**
     * A response that ends at its size limit advances the reader only past the records that it contains. Without it
     * committed records are skipped.
     */
    LIMIT_SKIPS_NO_RECORD("T2", "records dropped at the size limit of a response"),

    /** A marker whose number is not new changes nothing. Without it a delayed copy ends the next transaction in one partition. */
    MARKER_APPLIED_ONCE("T2", "repeated marker ends the next transaction"),

    /** Markers are sent when the decision is committed. Without it the next coordinator may decide the other way. */
    MARKERS_AFTER_DECISION("T2", "markers sent before the decision is committed"),

    /** A coordinator loads its state in each leader epoch. Without it one that leads again forgets partitions that another has added. */
    TXN_STATE_LOADED_EACH_TERM("T2", "coordinator state kept when leadership went and came back"),

    /** An end whose write may be in the log is reported as unknown. Without it a commit that failed for the client takes effect. */
    UNKNOWN_OUTCOME_IS_NO_FAILURE("T3", "commit of unknown outcome reported as failed"),

    /** A produce that failed has the offset -1. Without it a client can take offset 0 for an acknowledgement. */
    NO_OFFSET_BESIDE_ERROR("T3", "offset 0 beside an error"),

    /** A transactional batch that is sent again is recognised by its sequence. Without it its records are read twice. */
    TXN_RETRY_IS_RECOGNIZED("T4", "repeated transactional batch appended twice"),

    /** An end applies to the transaction of its own epoch. Without it a delayed request ends the next one. */
    END_CHECKS_EPOCH("T5", "end applied to another epoch"),

    /** A batch opens a transaction only if its number is above that of the last marker. Without it a delayed batch opens one that nobody ends. */
    APPEND_CHECKS_NUMBER("T6", "transaction opened behind its marker"),

    /** The last stable offset is computed again when a marker is committed. Without it readers wait for records that are committed. */
    STABLE_OFFSET_FOLLOWS_MARKERS("T6", "stale cached last stable offset"),

    /** A load sends the markers of each decided transaction. Without it a failover leaves the transaction open forever. */
    LOAD_RESUMES_MARKERS("T6", "markers not sent after a load"),

    /** Offsets in a transaction take effect with its commit. Without it the input of an aborted transaction is never processed. */
    OFFSETS_PENDING_UNTIL_MARKER("T7", "offsets of an open transaction take effect"),

    /** The transaction topic commits only what is on disk. Without it a power loss takes a decision, or lets a fenced producer back in. */
    TXN_STATE_IS_FLUSHED("T8", "transaction's state committed before its fsync"),

    /** So does a partition with a transaction's records and markers. Without it a decision outlives them. */
    TXN_RECORDS_ARE_FLUSHED("T8", "transaction's records committed before their fsync"),

    /** So does the offsets topic with a transaction's offsets. Without it the output stays, and the input is processed again. */
    TXN_OFFSETS_ARE_FLUSHED("T8", "transaction's offsets committed before their fsync"),

    /** An acknowledgement is confirmed when it is saved. Without it an accepted record returns after a failover. */
    SHARE_ACK_WHEN_SAVED("W1", "acknowledgement confirmed before its save"),

    /** A save needs the token of the last claim. Without it a deposed leader overwrites its successor's state. */
    SAVE_CHECKS_TOKEN("W1", "deposed leader's save accepted"),

    /** A save needs a higher sequence than the stored one. Without it a late save brings accepted records back. */
    SAVE_CHECKS_SEQUENCE("W1", "late save accepted"),

    /** Records are delivered when their acquisition is saved. Without it a new leader repeats a delivery count. */
    DELIVERY_WHEN_SAVED("W2", "delivery before its save"),

    /** Only its holder acknowledges a record. Without it a member whose lock has expired releases another's record. */
    ACK_CHECKS_HOLDER("W3", "acknowledgement of another member's record"),

    /** A claim does not apply the delivery limit. Without it a leader change gives up a record in its last attempt. */
    CLAIM_RETIRES_NOTHING("W4", "leader change gives records up"),

    /** A claim moves a queue back to where the log was truncated. Without it the new records there are skipped. */
    CLAIM_CHECKS_EPOCH("W4", "queue keeps its position after a truncation"),

    /** A queue reads an added partition from its start. Without it the records before the first fetch are skipped. */
    ADDED_PARTITION_FROM_START("W4", "queue starts an added partition at its end"),

    /** A dead record finishes when its copy is confirmed. Without it a failed write loses the dead letter. */
    DEAD_UNTIL_COPIED("W5", "dead record finishes when its copy is sent"),

    /** A queue reads with markers and aborted batches hidden. Without it members get them as records. */
    SHARE_SKIPS_ABORTED("W6", "queue delivers markers and aborted records"),

    /** A claim continues the saved delays. Without it a leader change returns delayed records at once. */
    CLAIM_KEEPS_DELAY("W7", "leader change drops delays"),

    /** The limit of unfinished records applies within a batch. Without it a queue's state has no bound. */
    LIMIT_CUTS_BATCH("W7", "whole batch acquired beyond the limit"),

    /** A record that becomes available wakes a waiting fetch. Without it the record waits although a member is idle. */
    RELEASE_WAKES_FETCH("W8", "released record wakes no fetch"),

    /** A follower serves consumers below its high watermark. Without it they get records that a failover removes. */
    FOLLOWER_SERVES_COMMITTED("F1", "follower serves up to its log end"),

    /** A follower serves READ_COMMITTED below its last stable offset. Without it a record is read that is aborted later. */
    FOLLOWER_SERVES_STABLE("F1", "follower serves open transactions"),

    /**
     * Only a leader says that an offset is out of range. Without it a follower says so for an offset below its own log start or above its
     * own high watermark, and the consumer resets a position that the leader would serve.
     */
    ONLY_LEADER_REJECTS_OFFSET("F2", "follower calls a valid offset out of range"),

    /** A connection's first request waits for its client's debt. Without it a client exceeds its quota by reconnecting. */
    DEBT_OUTLIVES_CONNECTION("Q1", "new connection ignores its client's debt"),

    /** A leader uploads below the last stable offset. Without it the tier holds records that are truncated or aborted later. */
    UPLOAD_ONLY_STABLE("R1", "upload to the log end"),

    /** A writer puts its claim before it reads the head. Without it a deposed leader confirms parts that its successor never sees. */
    CLAIM_BEFORE_LIST("R2", "tier opened without a claim"),

    /** A manifest counts once a listing shows no higher writer. Without it a deposed leader evicts what the head does not name. */
    LIST_CONFIRMS_MANIFEST("R2", "manifest confirmed without a listing"),

    /** A sweep follows a confirmed manifest. Without it a writer deletes objects that the head names. */
    SWEEP_WHEN_CONFIRMED("R3", "sweep before confirmation"),

    /** A leader that may have lost records opens the tier before it serves. Without it offsets in the tier are given out again. */
    LOSS_WAITS_FOR_TIER("R4", "loss epoch ignored"),

    /** That includes a leader whose log is empty. Without it one that died while it restarted at the tier end serves from an earlier offset. */
    EMPTY_LOG_WAITS_FOR_TIER("R4", "empty log taken for a new partition's"),

    /** The tier end rises only while the min-ISR gate is open. Without it an eligible replica lacks tiered records. */
    UPLOAD_NEEDS_MIN_ISR("R4", "upload below min ISR"),

    /** The log start of a tiered partition is that of its tier. Without it consumers skip what was evicted. */
    LOG_START_OF_TIER("R5", "local start reported as the log start"),

    /** A part lists every abort that overlaps it. Without it aborted records are read as committed. */
    PART_LISTS_LATER_ABORTS("R6", "aborts whose marker is in a later part omitted"),

    /** A replica that restarts at the tier end takes its producer states from there. Without it retries are appended again. */
    RESTART_KEEPS_PRODUCERS("R7", "producer states dropped at a restart from the tier"),

    /** Only a leader that may have lost records waits for the store. Without it an outage of the store stops producers. */
    ONLY_LOSS_WAITS("R8", "every leader waits for the tier"),

    /** A restored topic has a higher generation than its writers so far. Without it the old cluster is not fenced. */
    RESTORE_RAISES_GENERATION("R9", "restore keeps the generation"),

    /** A sweep deletes the orphans of earlier writers too. Without it a failover leaves objects forever. */
    SWEEP_COVERS_LOWER_WRITERS("R10", "only own objects swept"),

    /** A mirror checks that the source has its last epoch up to its end. Without it the log continues with records of another history. */
    SOURCE_HAS_LAST_EPOCH("M1", "source's truncation unnoticed"),

    /** A mirror's leader opens no epoch, and refuses producers. Without it their batches take the offsets of the source's. */
    MIRROR_REFUSES_WRITES("M2", "mirror takes a producer's batch"),

    /** The proof of a promotion goes by the source's log end. Without it records that were acknowledged with acks=1 stay behind. */
    PROOF_NEEDS_LOG_END("M3", "promotion at the source's high watermark"),

    /** The leader of a switched partition aborts the copied transactions that are open. Without it read_committed stops at them forever. */
    SWITCH_ABORTS_COPIED("M4", "copied transactions stay open"),

    /** A copied offset is lowered to the mirror's high watermark. Without it a consumer skips records after a failover. */
    OFFSET_WITHIN_MIRROR("M5", "copied offset above the high watermark"),

    /** A mirror restarts only at the source's log start. Without it the restart skips a record that the source has. */
    RESTART_AT_SOURCE_START("M6", "restart above the source's log start"),

    /** A mirror reports its end with the epoch of its last batch. Without it a consumer sees the epoch fall with the next batch. */
    END_HAS_COPIED_EPOCH("M7", "mirror's end has the leader's epoch"),

    /** A mirror has its leader epoch raised when the source's reaches it. Without it the mirror waits forever. */
    SOURCE_EPOCH_IS_PASSED("M8", "leader epoch never raised"),

    /** A request waits for the debt of those of its size. Without it each small request waits for the debt that large ones have left. */
    SIZES_TAKE_TURNS("Q1", "each request waits for the whole debt"),

    /** A log checks {@code read.only} under its lock, with the epoch. Without it a write that has waited lands after the proof. */
    FENCE_HOLDS_AT_APPEND("M3", "stalled write passes the fence"),

    /** A switch is refused once its proof's leader epochs have ended. Without it a delayed one lands after the fence was lifted. */
    SWITCH_NEEDS_ITS_PROOF("M3", "switch after an aborted promotion"),

    /** A fetch beyond a mirror's end waits. Without it a consumer that brings its position from the source resets it. */
    POSITION_AWAITS_COPY("M7", "position beyond a lagging mirror is out of range"),

    /** A response that a quota has emptied says nothing of the source's end. Without it a mirror that falls behind reports no lag. */
    LAG_IS_CONFIRMED("M8", "throttled response taken for no change"),

    /** A mirror's last epoch has no end until its source has ended it. Without it a lagging or deposed leader reports a truncation. */
    COPIED_EPOCH_STAYS_OPEN("M7", "mirror's last epoch ends at its log end"),

    /** A mirror that lacks a setting which protects records is not promoted. Without it the topic goes on under other rules. */
    UNCOPIED_SETTING_BLOCKS("M3", "promotion without a setting that protects records"),

    /** Such a mirror gets values that delete nothing. Without it a failover applies a retention that the source no longer has. */
    UNCOPIED_SETTING_KEEPS_ALL("M6", "failover with an outdated retention"),

    /** A mirror stops only for what it has seen twice. Without it one damaged response needs an operator. */
    STOP_IS_CONFIRMED("M8", "stop for a single response"),

    /** A failed-over partition knows the producers of its copied batches. Without it their retries are stored again. */
    FAILOVER_KEEPS_PRODUCERS("M3", "failover forgets the copied producers"),

    /** Repeated commits without membership move a group that is idle at the source. Without it they are refused forever. */
    COMMITS_MOVE_GROUP("M5", "only a join moves a group"),

    /** A group moves once the mirror has reached its offset. Without it the group resumes earlier, and repeats records. */
    MOVE_AWAITS_MIRROR("M5", "group moves ahead of its mirror"),

    /** A position that a reset has removed is out of range. Without it its consumer waits, and skips what is copied in front of it. */
    REMOVED_POSITION_FAILS("M7", "position that a reset removed waits"),

    /** A reset lasts until running consumers have fetched again. Without it the copy overtakes those that have no epochs. */
    RESET_AWAITS_CONSUMERS("M7", "copy goes on at once after a reset"),

    /** A reset also moves back the offsets that groups have committed here. Without it they skip what is copied again. */
    RESET_MOVES_OWN_OFFSETS("M5", "own offset stays beyond a reset"),

    /** A mirror's leader epoch stays well above its source's. Without it a consumer from a later epoch there ignores the leader. */
    EPOCH_KEEPS_ITS_MARGIN("M7", "leader epoch just above the source's"),

    /** A mirror's own leader epoch has no end either. Without it a position seems truncated when the source is in the same epoch. */
    OWN_EPOCH_STAYS_OPEN("M7", "mirror's own epoch ends at its log end"),

    /** A link copies from a source that cannot tell its log start. Without it an outage of the source's store stops the copy. */
    COPY_NEEDS_NO_SOURCE_START("M8", "copy waits for the source's log start"),

    /** After a pause, a link that fetches by name checks the topic's id. Without it the copy goes on in a topic that was created anew. */
    PAUSE_RECHECKS_TOPIC_ID("M1", "topic's id trusted after a pause"),

    /** The autopilot counts a tiered replica with the size that it grows to. Without it only the tail counts, and disks overfill. */
    PLAN_COUNTS_LOCAL_SIZE("A4", "tiered replica planned by its tail"),

    /** A partition keeps its mean traffic through a change of leader. Without it a moved one looks idle, and more moves follow. */
    RATE_SURVIVES_LEADER_CHANGE("A6", "traffic forgotten at a change of leader"),

    /** The autopilot cancels a move whose target is gone. Without it the move blocks its partition's repair forever. */
    DEAD_TARGET_IS_REPLANNED("A7", "move to a gone broker stays open"),

    /** A bucket that lacks what a tier once had is not taken for a new tier. Without it the log start jumps to the local one. */
    ABSENT_IS_NOT_DELETED("R5", "lost bucket taken for a new tier"),

    /** Retention deletes local records only when a manifest or ZooKeeper has the new start. Without it a failover finds a gap. */
    START_IS_RECORDED_FIRST("R5", "records deleted before the start is recorded"),

    /** Retention goes on while the store fails. Without it a bounded topic fills the disks. */
    RETENTION_NEEDS_NO_STORE("R8", "retention waits for the store"),

    /** A follower that cannot read the tier sends the consumer to the leader. Without it the consumer waits there forever. */
    FOLLOWER_YIELDS_TIER_READS("R8", "follower without the store holds its reader"),

    /** A follower that cannot read the tier copies what the leader has. Without it a new replica never joins. */
    FOLLOWER_COPIES_WITHOUT_STORE("R8", "follower without the store never catches up"),

    /** A follower that cannot read the tier gets the producer states from its leader. Without it a new replica waits for the store. */
    LEADER_SENDS_RESTART_POINT("R8", "replica that lacks evicted records waits for the store"),

    /** A leader that alone cannot reach the store is replaced. Without it uploads and readers of old records stand still. */
    LEADER_WITHOUT_STORE_HANDS_OVER("R8", "leader without the store stays"),

    /** A leader whose objects are missing is stuck, and says what to do. Without it readers fail while the tier is called open. */
    LOST_OBJECTS_ARE_NOTICED("R10", "missing objects unnoticed"),

    /** Replicas evict nothing while objects are missing. Without it they delete the last copies. */
    LOSS_STOPS_EVICTION("R2", "eviction from a tier that has lost objects"),

    /** Replicas evict only once ZooKeeper knows of parts. Without it the next leader may take a lost bucket for a new tier. */
    PARTS_ARE_RECORDED_FIRST("R2", "eviction before ZooKeeper knows of parts"),

    /** A follower with records that the leader lacks waits while objects may be missing. Without it the last copy is dropped. */
    FOLLOWER_KEEPS_LAST_COPY("R2", "follower drops what the bucket has lost"),

    /** A follower asks the store before it restarts at the tier end. Without it a loss that the leader has not seen takes its copy too. */
    RESTART_ASKS_THE_STORE("R2", "restart on the leader's word alone"),

    /** A leader that has lost records continues at ZooKeeper's log start or above. Without it new records count as deleted. */
    LOSS_KEEPS_RECORDED_START("R5", "offsets below the recorded start are used again"),

    /** A leader tells the log start once no manifest can have a higher one. Without it a consumer behind retention waits for the store. */
    EARLIEST_NEEDS_NO_STORE("R8", "earliest offset waits for the store"),

    /** A follower that ends where its leader does needs no tier. Without it an idle, evicted partition stays under-replicated. */
    LEVEL_FOLLOWER_NEEDS_NO_STORE("R8", "follower that has all records waits for the store"),

    /** What the bucket has lost and the leader has is uploaded again. Without it the tier stays stuck after the advised trim. */
    LOST_PARTS_ARE_UPLOADED("R10", "lost parts are not uploaded again"),

    /** A replica stores that it has deleted records above the tier end. Without it they look lost after a restart. */
    REPLICA_STORES_DELETION("R10", "forgotten deletion leaves a gap"),

    /** What a replica lacked when a generation began counts as deleted. Without it a failover leaves the new tier stuck. */
    NEW_TIER_OWES_NO_EVICTED("R10", "failover leaves a gap in a new tier"),

    /** A sweep after a commit lists from the last manifest on. Without it a versioned bucket passes over all delete markers each time. */
    SWEEP_SKIPS_DELETED_KEYS("R10", "each sweep lists from the start"),

    /** A retry does not put what it has stored. Without it a versioned bucket keeps a version for each attempt. */
    OBJECT_IS_PUT_ONCE("R10", "stored object is put again"),

    /** A damaged leader that can hand over lets its consumers wait. Without it they fail although a sound replica is in sync. */
    DAMAGED_LEADER_HOLDS_READERS("F2", "damaged leader fails its readers"),

    /** A log remembers the damage that a search by time meets. Without it the leader does not hand over, and the search fails. */
    SEARCH_REMEMBERS_DAMAGE("F2", "search by time forgets damage"),

    /** A leader does not append an idempotent producer's retry. Without it a lost response duplicates records. */
    RETRY_IS_RECOGNIZED("I13", "idempotent retry appended again"),

    /** A follower keeps its high watermark under a leader whose own is lower. Without it the follower's consumers see the end fall. */
    FOLLOWER_KEEPS_HIGH_WATERMARK("I17", "follower takes a lower high watermark"),

    /** A pass keeps what earlier passes have kept, unless it is superseded. Without it keys that are seldom written vanish. */
    CLEANER_KEEPS_QUIET_KEYS("I25", "cleaner drops keys that are not in its map"),

    /** A load deletes the members of a group that has no head. Without it one such group stops all groups of its partition. */
    LOAD_DELETES_ORPHANS("G6", "one bad group fails the load"),

    /** A record that cannot be decoded stops only its group or transactional id. Without it no replica can load the partition. */
    LOAD_ISOLATES_UNREADABLE("G6", "one undecodable record fails the load"),

    /** A coordinator that cannot load hands its partition over. Without it the groups wait although another replica could serve them. */
    FAILED_LOAD_HANDS_OVER("G6", "coordinator that cannot load stays the leader"),

    /** An outdated replica keeps its log and its place while it is in sync or eligible. Without it a recovery election finds no copy. */
    RECOPY_SPARES_ELECTABLE("I27", "eligible replica is copied afresh"),

    /** An outdated replica keeps its log while its leader's is corrupt. Without it the last copy of those records is deleted. */
    RECOPY_SPARES_LAST_COPY("I27", "replica is copied afresh from a corrupt leader"),

    /** Outdated replicas are emptied one at a time. Without it the leader has the only copy meanwhile. */
    RECOPIES_TAKE_TURNS("I27", "outdated replicas are emptied together"),

    /** A leader tells a follower that it has stopped waiting for it. Without it a stalled copy misses a marker unawares. */
    ENDED_WAIT_IS_TOLD("I27", "leader gives up a stalled copy silently"),

    /** A copy that was interrupted inside a transaction starts again. Without it that transaction may stay open on the replica. */
    INTERRUPTED_COPY_RESTARTS("I27", "copy continues without a marker"),

    /** A tombstone waits for every assigned replica. Without it a replica that was away keeps the deleted key. */
    TOMBSTONE_OUTLIVES_ABSENT_REPLICA("I27", "tombstone cleaned by time alone"),

    /** A follower's cleaner waits for its leader's word. Without it an election makes an absent replica copy everything again. */
    FOLLOWER_KEEPS_TOMBSTONES("I27", "follower cleans tombstones by time alone"),

    /** A log stores how far it has forgotten deletions. Without it a restarted leader lets an outdated replica continue. */
    FORGOTTEN_BOUND_IS_DURABLE("I27", "forgotten deletions unknown after a restart"),

    /** A replica that has missed forgotten deletions is copied afresh. Without it the replica keeps the deleted keys. */
    OUTDATED_COPY_RESTARTS("I27", "outdated replica continues its log"),

    /** A leader rejects a position only after ZooKeeper has confirmed that it leads. Without it a deposed one rejects its successor's. */
    REJECTING_LEADER_IS_CONFIRMED("F2", "deposed leader rejects a valid position");

    private final String rule;
    private final String fault;
    private final @Nullable SafetyRule firstLine;

    SafetyRule(String rule, String fault) {
        this(rule, fault, null);
    }

    SafetyRule(String rule, String fault, @Nullable SafetyRule firstLine) {
        this.rule = rule;
        this.fault = fault;
        this.firstLine = firstLine;
    }

    /** The rule of {@code docs/rules.md} that this belongs to, such as I7 or A2. */
    public String rule() {
        return rule;
    }

    /** A human-readable name of the fault that waiving this rule plants. */
    public String fault() {
        return fault;
    }

    /** The rule that has to be waived with this one before anything can be lost. */
    public Optional<SafetyRule> shieldedBy() {
        return Optional.ofNullable(firstLine);
    }
}
