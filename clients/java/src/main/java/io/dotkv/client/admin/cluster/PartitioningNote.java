package io.dotkv.client.admin.cluster;

import io.dotkv.proto.node.v1.PartitioningAdvice;

/**
 * Advice on how the keys of a cluster are partitioned. It does not change what the cluster can serve.
 *
 * @param subject what was found
 * @param number the number of the database, or of the large partition
 * @param text the finding and what to do, for people
 */
public record PartitioningNote(Subject subject, int number, String text) {
    /** What a note is about. */
    public enum Subject {
        /** Scripts or transactions span partitions. That costs nothing yet, as each node holds all partitions. */
        BEFORE_GROWTH,
        /** Scripts or transactions span partitions, and the cluster has more nodes than replicas. */
        SPANNING_PROGRAMS,
        /** A partition has grown far beyond the others. */
        LARGE_PARTITION,
        /** Something that only a later version knows. */
        OTHER,
        /** Redis clients write to the strict database, which no operator has chosen to be that. */
        STRICT_DATABASE
    }

    static PartitioningNote decode(PartitioningAdvice advice) {
        Subject subject = switch (advice.getTopic()) {
            case ADVICE_TOPIC_BEFORE_GROWTH -> Subject.BEFORE_GROWTH;
            case ADVICE_TOPIC_SPANNING_PROGRAMS -> Subject.SPANNING_PROGRAMS;
            case ADVICE_TOPIC_LARGE_PARTITION -> Subject.LARGE_PARTITION;
            case ADVICE_TOPIC_STRICT_DATABASE -> Subject.STRICT_DATABASE;
            case ADVICE_TOPIC_UNSPECIFIED, UNRECOGNIZED -> Subject.OTHER;
        };
        return new PartitioningNote(subject, advice.getNumber(), advice.getText());
    }
}
