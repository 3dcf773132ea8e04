package io.dotkv.client.admin.cluster;

import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.PeerLag;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The writes that a node lacks, as the storages of other nodes report them. Of a node that is up only what is missing
 * counts, of one that is down also what may have reached it since it was last heard. A storage that has not heard of a
 * running node for longer than nodes pull knows nothing of what was written since: that is told as not known, and never
 * as nothing.
 *
 * @param events at least so many writes; if it is not known, at most so many
 * @param partitions of so many partitions
 * @param oldest the age of the oldest of them, at the most; empty if it lacks none
 * @param isKnown false if some storage has not heard of the node lately
 * @param unknownSince for how long it has not; empty if it is known, or the storage has never heard of the node
 */
public record NodeLag(
        long events, int partitions, Optional<Duration> oldest, boolean isKnown, Optional<Duration> unknownSince) {
    private static final NodeLag NOTHING = new NodeLag(0, 0, Optional.empty(), true, Optional.empty());
    private static final NodeLag NEVER_HEARD = new NodeLag(0, 0, Optional.empty(), false, Optional.empty());

    /** Nodes pull from each other more often than this. */
    private static final long HEARD_MILLIS = 15_000;

    /** What these storages of other nodes know of the node with this number. */
    static Optional<NodeLag> of(int number, boolean isUp, Stream<DescribeResponse> others) {
        return others.filter(storage -> storage.getPartitions() > 0)
                .map(storage -> storage.getPeersList().stream()
                        .filter(lag -> lag.getNodeNumber() == number)
                        .findFirst()
                        .map(lag -> isUp ? missing(lag) : unconfirmed(lag))
                        .orElse(NEVER_HEARD))
                .reduce(NodeLag::worse);
    }

    private static NodeLag missing(PeerLag lag) {
        boolean isOld = lag.hasUnconfirmedMillis() && lag.getReportedMillisAgo() > HEARD_MILLIS;
        if (!lag.hasBehindMillis() && !isOld) {
            return NOTHING;
        }
        return new NodeLag(
                lag.getMissingEvents(),
                lag.getMissingPartitions(),
                millis(lag.hasBehindMillis(), lag.getBehindMillis()),
                !isOld,
                millis(isOld, lag.getReportedMillisAgo()));
    }

    private static NodeLag unconfirmed(PeerLag lag) {
        return lag.hasUnconfirmedMillis()
                ? new NodeLag(
                        lag.getMissingEvents(),
                        lag.getMissingPartitions(),
                        millis(true, lag.getUnconfirmedMillis()),
                        true,
                        Optional.empty())
                : NOTHING;
    }

    private static Optional<Duration> millis(boolean isSet, long millis) {
        return isSet ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
    }

    /** What two storages that know different things know together, at least. */
    private NodeLag worse(NodeLag other) {
        return new NodeLag(
                Math.max(events, other.events),
                Math.max(partitions, other.partitions),
                longer(oldest, other.oldest),
                isKnown && other.isKnown,
                longer(unknownSince, other.unknownSince));
    }

    private static Optional<Duration> longer(Optional<Duration> one, Optional<Duration> other) {
        return Stream.concat(one.stream(), other.stream()).max(Comparator.naturalOrder());
    }
}
