package io.tidemark.chaos.workload;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.cli.support.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.BiFunction;

/** The processes of one group's members, and what happens to them. Blocks; used by one thread at a time. */
final class GroupMembers {
    private static final Duration REST = Duration.ofSeconds(3);
    private static final Duration FREEZE_TIME = GroupPlan.SESSION_TIMEOUT.plusSeconds(3);
    private static final Duration JOIN_PATIENCE = Duration.ofSeconds(45);

    /** A close may have to wait for a stall and for two commits that time out. */
    private static final Duration CLOSE_PATIENCE = Duration.ofMinutes(2);

    private final RunFolder folder;
    private final GroupJournal journal;
    private final BiFunction<String, MemberKind, Process> launcher;
    private final Random random;
    private final List<Member> members = new ArrayList<>();
    private final List<Runnable> deck = new ArrayList<>();
    private int started;

    private record Member(String name, MemberKind kind, Process process) {}

    /** @param launcher starts the process of a member of that name */
    GroupMembers(
            RunFolder folder, GroupJournal journal, BiFunction<String, MemberKind, Process> launcher, Random random) {
        this.folder = folder;
        this.journal = journal;
        this.launcher = launcher;
        this.random = random;
    }

    void start(MemberKind kind) {
        String name = journal.group() + "-" + ++started + "-" + kind.name().toLowerCase(Locale.ROOT);
        members.add(new Member(name, kind, launcher.apply(name, kind)));
        journal.add(name, EventType.STARTED, "");
    }

    /** Closes, kills, stalls or freezes one member, each once before any twice. Returns with all members running. */
    void disturbOne() {
        if (deck.isEmpty()) {
            deck.addAll(List.of(this::closeOne, this::killOne, this::stallOne, this::freezeOne));
            Collections.shuffle(deck, random);
        }
        // A member's first event is its first assignment; to disturb it before that would show little. Waiting for all
        // also keeps starting JVMs from piling up on a slow machine, where they would starve a broker's start.
        Pause.until(
                () -> members.stream().allMatch(member -> Files.exists(folder.groupJournal(member.name()))),
                JOIN_PATIENCE);
        Pause.rest(REST);
        deck.remove(0).run();
    }

    void closeAll() {
        members.forEach(member -> send(member, MemberMain.CLOSE));
        members.forEach(this::awaitClosed);
        members.clear();
    }

    private void closeOne() {
        Member member = pick();
        send(member, MemberMain.CLOSE);
        awaitClosed(member);
        replace(member);
    }

    private void killOne() {
        Member member = pick();
        if (!member.process().isAlive()) {
            journal.add(member.name(), EventType.ERROR, "exited by itself");
        }
        member.process().destroyForcibly().onExit().join();
        journal.add(member.name(), EventType.KILLED, "");
        replace(member);
    }

    private void stallOne() {
        send(pick(), MemberMain.STALL);
        Pause.rest(MemberMain.STALL_TIME);
    }

    private void freezeOne() {
        Member member = pick();
        Shell.run("kill -s STOP " + member.process().pid());
        journal.add(member.name(), EventType.FROZEN, "");
        Pause.rest(FREEZE_TIME);
        Shell.run("kill -s CONT " + member.process().pid());
    }

    private Member pick() {
        return members.get(random.nextInt(members.size()));
    }

    private void replace(Member member) {
        members.remove(member);
        Pause.rest(REST);
        start(member.kind());
    }

    private void awaitClosed(Member member) {
        Process process = member.process();
        if (!Pause.until(() -> !process.isAlive(), CLOSE_PATIENCE)) {
            journal.add(member.name(), EventType.ERROR, "did not close within " + CLOSE_PATIENCE.toSeconds() + " s");
            process.destroyForcibly().onExit().join();
        } else if (process.exitValue() != 0) {
            journal.add(member.name(), EventType.ERROR, "exited with status " + process.exitValue());
        }
    }

    private static void send(Member member, int command) {
        try {
            member.process().getOutputStream().write(command);
            member.process().getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(member.name() + " has exited by itself", e);
        }
    }
}
