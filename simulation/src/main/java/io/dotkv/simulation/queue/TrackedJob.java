package io.dotkv.simulation.queue;

/** What the clients know of one job. */
final class TrackedJob {

    /** What the answers tell of a step of the job. */
    static final class Step {

        /** The true time of the first acknowledgement. */
        private long acknowledgedNanos = Long.MAX_VALUE;
        /** The requests that were sent, without those that have surely changed nothing. */
        private int requests;

        void sent() {
            requests++;
        }

        void notApplied() {
            requests--;
        }

        void acknowledged(long nowNanos) {
            acknowledgedNanos = Math.min(acknowledgedNanos, nowNanos);
        }

        boolean isPossible() {
            return requests > 0;
        }

        boolean wasAcknowledgedBefore(long nanos) {
            return acknowledgedNanos < nanos;
        }
    }

    final String name;
    final Step adding = new Step();
    final Step finishing = new Step();

    /** When the transaction that adds it was sent. */
    long sentNanos;

    /** How often a worker has got it. */
    int takes;
    /** How many of those were by {@code BRPOP}, which leaves the job in its list if the node fails. */
    int pops;
    /** When the first reply of a {@code BRPOP} with it has left its node. The job is in no list afterwards. */
    long poppedNanos = Long.MAX_VALUE;
    /** The number of the first pop that has got the job. */
    int firstPop = Integer.MAX_VALUE;

    /** Whether a transaction that finishes it has had an unknown outcome. */
    boolean mayBeFinishedInPart;

    TrackedJob(String name) {
        this.name = name;
    }

    boolean isPopped() {
        return poppedNanos != Long.MAX_VALUE;
    }
}
