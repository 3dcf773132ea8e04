package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;

/**
 * Which writes of other replicas may be concurrent with a removal at this one. Only those need a record of it.
 *
 * @param hasPeers whether there are other replicas
 * @param retired the boots that write no more
 * @param knownMillis this replica has the acknowledged writes of all regions up to this wall time
 * @param isUsual whether several replicas take commands for one key at present, as in regions or during a fault
 */
public record Concurrency(boolean hasPeers, DotSet retired, long knownMillis, boolean isUsual) {
    /** Whether a later version of a share may still come. */
    boolean mayContinue(Dot share, Actor own) {
        return hasPeers && !share.actor().equals(own) && !retired.contains(share);
    }

    /** Whether a value that has lost to this one may still come. */
    boolean mayHaveLoser(Leaf value, Actor own) {
        return hasPeers
                && value.time().millis() >= knownMillis
                && (isUsual || value.dot().actor().node() != own.node());
    }
}
