package io.tidemark.sim.plan;

import java.util.Locale;

/** What goes wrong between brokers and ZooKeeper, and with ZooKeeper itself. */
public sealed interface ZooKeeperFault extends SimFault {
    @Override
    default FaultFamily family() {
        return FaultFamily.ZOOKEEPER;
    }

    /** Nothing passes between the broker and ZooKeeper. */
    record Cut(Target who, int lastsMs) implements ZooKeeperFault {
        @Override
        public Cut lasting(int otherMs) {
            return new Cut(who, otherMs);
        }

        @Override
        public String text() {
            return "zk-cut " + who.text() + " for " + lastsMs + "ms";
        }
    }

    /** What the broker asks is done, and it hears nothing of it. */
    record CutReplies(Target who, int lastsMs) implements ZooKeeperFault {
        @Override
        public CutReplies lasting(int otherMs) {
            return new CutReplies(who, otherMs);
        }

        @Override
        public String text() {
            return "zk-cut-replies " + who.text() + " for " + lastsMs + "ms";
        }
    }

    /** What the broker asks next is done, and the answer is lost with the connection. */
    record LoseReply(Target who) implements ZooKeeperFault {
        @Override
        public String text() {
            return "zk-lose-reply " + who.text();
        }
    }

    /** The broker's session ends. */
    record Expire(Target who) implements ZooKeeperFault {
        @Override
        public String text() {
            return "zk-expire " + who.text();
        }
    }

    /** All sessions end. */
    record ExpireAll() implements ZooKeeperFault {
        @Override
        public String text() {
            return "zk-expire-all";
        }
    }

    /** The ensemble is killed, and comes back with its data and sessions. */
    record Stop(int lastsMs) implements ZooKeeperFault {
        @Override
        public Stop lasting(int otherMs) {
            return new Stop(otherMs);
        }

        @Override
        public String text() {
            return "zk-stop for " + lastsMs + "ms";
        }
    }

    /** The ensemble's data is archived. */
    record Backup() implements ZooKeeperFault {
        @Override
        public String text() {
            return "zk-backup";
        }
    }

    /** The ensemble's data is archived before the run creates its internal topics, whatever the fault's time is. */
    record EarlyBackup() implements ZooKeeperFault {
        @Override
        public String text() {
            return "zk-early-backup";
        }
    }

    /** The ensemble goes back to the last backup, if there is one. Brokers that were killed start within {@code lastsMs}, in any order. */
    record Restore(Way way, int lastsMs) implements ZooKeeperFault {
        /** What the operator does beside unpacking the archive. */
        public enum Way {
            /** Kills the brokers, and runs {@code zk mark-restored}. */
            ANNOUNCED,
            /** Only kills the brokers. */
            UNANNOUNCED,
            /** Only runs {@code zk mark-restored}. */
            RUNNING,
            /** As {@link #ANNOUNCED}, with a backup whose retention would delete all records of the clients' topic. */
            OUTDATED;

            /** As plans write it. */
            public String word() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Override
        public Restore lasting(int otherMs) {
            return new Restore(way, otherMs);
        }

        @Override
        public FaultFamily family() {
            return FaultFamily.RESTORE;
        }

        @Override
        public String text() {
            return "zk-restore " + way.word() + " down " + lastsMs + "ms";
        }
    }

    /** The ensemble is stopped in its tracks, and goes on. */
    record Pause(int lastsMs) implements ZooKeeperFault {
        @Override
        public Pause lasting(int otherMs) {
            return new Pause(otherMs);
        }

        @Override
        public String text() {
            return "zk-pause for " + lastsMs + "ms";
        }
    }
}
