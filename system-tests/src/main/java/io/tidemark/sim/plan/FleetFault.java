package io.tidemark.sim.plan;

/** A change of the machines that does not end by itself. It has no effect without a {@link FleetPlan}. */
public sealed interface FleetFault extends SimFault {
    Target who();

    @Override
    default FaultFamily family() {
        return FaultFamily.PROCESS;
    }

    /** The machine loses power, and neither another fault's end nor the healing starts it. */
    record Lose(Target who) implements FleetFault {
        @Override
        public String text() {
            return "lose " + who.text();
        }
    }

    /** A spare or lost machine starts. */
    record Add(Target who) implements FleetFault {
        @Override
        public String text() {
            return "add " + who.text();
        }
    }

    /** The machine's later processes are of that build; all begin with build 0. */
    record Install(Target who, int build) implements FleetFault {
        @Override
        public String text() {
            return "install " + who.text() + " build " + build;
        }
    }

    /** Other files grow or shrink until the disk is that full. */
    record FillDisk(Target who, int percent) implements FleetFault {
        @Override
        public FaultFamily family() {
            return FaultFamily.DISK;
        }

        @Override
        public String text() {
            return "fill-disk " + who.text() + " percent " + percent;
        }
    }
}
