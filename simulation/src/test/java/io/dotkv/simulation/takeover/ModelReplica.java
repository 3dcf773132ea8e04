package io.dotkv.simulation.takeover;

import io.dotkv.kernel.DotSet;
import io.dotkv.storage.replica.EpochAcceptor;
import io.dotkv.storage.replica.HomeTerm;
import java.util.BitSet;

/** One partition in the memory of a storage. */
final class ModelReplica {
    final EpochAcceptor epochs = new EpochAcceptor();
    final BitSet donors = new BitSet();

    /** Pulls of an earlier replica of the same node do not count for the vote. */
    final String name;

    /** Without the events of tentative batches. */
    DotSet clock;

    long placement;
    boolean votes;
    long fence;
    long sinceVersion = Long.MAX_VALUE;
    HomeTerm homeTerm = HomeTerm.NONE;

    ModelReplica(String name, ModelDisk.Rows rows) {
        this.name = name;
        this.clock = rows.clock();
        this.placement = rows.placement();
        this.votes = rows.votes();
    }

    ModelDisk.Rows rows() {
        return new ModelDisk.Rows(clock, placement, votes);
    }
}
