package io.dotkv.simulation.takeover;

/** A mistake that the simulation has to find. A search skips the seeds that lack the faults which it needs. */
enum BrokenRule {
    NONE(Needs.NOTHING),
    PROMISES_DURING_LEASE(Needs.CUTS),
    LEASE_OUTLASTS_SLEEP(Needs.PAUSES),
    READS_BEFORE_RECOVERY(Needs.NOTHING),
    /** A home that inherits an epoch of its own does not recover again. */
    INHERITS_ITS_RECOVERY(Needs.FAILED_SUCCESSOR),
    HOME_DOES_NOT_CATCH_UP(Needs.NOTHING),
    KEY_IN_TWO_BATCHES(Needs.NOTHING),
    APPLIES_BEFORE_COMMIT(Needs.LOST_HOLD),
    HOLDS_BELOW_PROMISE(Needs.NOTHING),
    HOLDS_WITHOUT_SYNC(Needs.KILLS),
    HOME_COUNTS_BEFORE_SYNC(Needs.KILLS),
    STABLE_WITHOUT_SYNC(Needs.KILLS),
    FORGETS_TERMS(Needs.STRANDED_BATCH),
    /** A recovery keeps a batch although a later term was accepted. */
    KEEPS_OUTDATED_BATCH(Needs.NOTHING),
    /** A kept batch is not stored with the term of its recovery. */
    KEEPS_IN_OLD_TERM(Needs.NOTHING),
    RECOVERS_PART_OF_BATCH(Needs.NOTHING),
    UNDOES_STABLE_BATCH(Needs.NOTHING),
    /** The acceptor of a home forgets a tentative batch of an earlier term. */
    FORGETS_TENTATIVE_BATCH(Needs.NOTHING),
    OUTDATED_BATCH_STAYS(Needs.NOTHING),
    ONLY_HOMES_RECOVER(Needs.NOTHING),
    GET_DOES_NOT_WAIT(Needs.NOTHING),
    LOST_DISK_VOTES(Needs.LOST_DISKS),
    /** The hold of a replica that has lost its promise counts like any other. */
    LOST_DISK_COMMITS(Needs.ANY_LOST_DISK),
    NO_FENCE(Needs.LOST_HOLD),
    DONOR_DOES_NOT_WAIT(Needs.LOST_DISKS),
    DONOR_SENDS_NO_TERMS(Needs.STRANDED_BATCH),
    IGNORES_PLACEMENT(Needs.STRANDED_BATCH),
    SHRINKS_WITHOUT_RECOVERY(Needs.STRANDED_AMONG_FIVE),
    TAKES_OVER_NO_RECEIPTS(Needs.NOTHING),
    CANCELS_PENDING_CALL(Needs.NOTHING),
    /** A replica that has restarted claims to have all receipts. */
    DENIES_FORGOTTEN_RECEIPTS(Needs.LOST_ANSWER),
    RUNS_CANCELLED_CALL(Needs.NOTHING);

    private final Needs needs;

    private enum Needs {
        NOTHING,
        ANY_LOST_DISK,
        CUTS,
        PAUSES,
        KILLS,
        LOST_DISKS,
        STRANDED_BATCH,
        STRANDED_AMONG_FIVE,
        LOST_HOLD,
        LOST_ANSWER,
        FAILED_SUCCESSOR
    }

    BrokenRule(Needs needs) {
        this.needs = needs;
    }

    boolean mayShowIn(TakeoverWorld world) {
        ModelFaults faults = world.faults;
        int replicas = world.register.state().layout().replicas();
        boolean isMixed = !world.hasOneFault && world.chain == FaultChain.Kind.NONE && world.odds.straggling > 0;
        return replicas > 2
                && switch (needs) {
                    case NOTHING -> isMixed;
                    case ANY_LOST_DISK -> !world.hasOneFault && world.odds.lostDisks > 0;
                    case CUTS -> isMixed && faults.areOften(ModelFaults.Kind.ISOLATION, ModelFaults.Kind.SPLIT);
                    case PAUSES -> isMixed && faults.areOften(ModelFaults.Kind.PAUSE);
                    case KILLS -> isMixed && faults.areOften(ModelFaults.Kind.KILL, ModelFaults.Kind.KILL_OF_ALL);
                    case LOST_DISKS ->
                        isMixed && faults.areOften(ModelFaults.Kind.KILL) && world.odds.lostDisks == 1_000;
                    case STRANDED_BATCH -> world.chain == FaultChain.Kind.STRANDED_BATCH;
                    case STRANDED_AMONG_FIVE -> world.chain == FaultChain.Kind.STRANDED_BATCH && replicas == 5;
                    case LOST_HOLD -> world.chain == FaultChain.Kind.LOST_HOLD && replicas == 5;
                    case LOST_ANSWER -> world.chain == FaultChain.Kind.LOST_ANSWER;
                    case FAILED_SUCCESSOR -> world.chain == FaultChain.Kind.FAILED_SUCCESSOR;
                };
    }
}
