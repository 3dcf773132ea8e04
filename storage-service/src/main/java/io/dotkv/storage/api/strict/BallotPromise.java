package io.dotkv.storage.api.strict;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What a replica has promised for the strict keys of its partition. It is in memory only: a new process begins with the
 * floor of its boot, which is above every earlier promise, whatever happened to the disk.
 *
 * <p>Any thread. A prepare promises and then reads the row. An accept writes the row and then reads the promise. So one
 * of the two sees the other.
 */
public final class BallotPromise {
    private volatile PartitionBallot promised = PartitionBallot.NONE;
    private final AtomicLong deletedVersion = new AtomicLong();

    public PartitionBallot ballot() {
        return promised;
    }

    /** Promises a ballot, unless a higher one is promised. Returns the higher of the two. */
    public PartitionBallot raise(PartitionBallot ballot) {
        if (ballot.isAbove(promised)) {
            synchronized (this) {
                promised = promised.max(ballot);
            }
        }
        return promised;
    }

    /** The highest version of a group whose row may be gone. A new group begins above it. */
    public long deletedVersion() {
        return deletedVersion.get();
    }

    public void deleted(long version) {
        deletedVersion.accumulateAndGet(version, Math::max);
    }
}
