package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** One element of a stream. {@link StreamRecords} has the encoding. */
public sealed interface StreamRecord {

    /**
     * Says which writer has added an entry, and as which of its entries.
     *
     * @param token of the {@link Writer}
     * @param number counts from 1
     */
    record Origin(long token, long number) implements Comparable<Origin> {

        /** The origin of no entry. */
        public static final Origin UNKNOWN = new Origin(0, 0);

        @Override
        public int compareTo(Origin other) {
            return token == other.token ? Long.compare(number, other.number) : Long.compare(token, other.token);
        }
    }

    /** The origins of one token from one number to another, which is included. */
    record Run(Origin first, long lastNumber) {}

    /**
     * An entry is written once, and never changed.
     *
     * @param fields names and values in turn, at least one of each
     */
    record Entry(StreamId id, Origin origin, List<Bytes> fields) implements StreamRecord {}

    /**
     * What a stream remembers of entries that have gone.
     *
     * @param floor the last id of the stream, unless an entry has a higher one
     * @param addedOffset the entries that were ever added, minus the counts of all writers
     */
    record Meta(StreamId floor, StreamId maxDeleted, long addedOffset) implements StreamRecord {

        /** Of a stream without this record. */
        public static final Meta NONE = new Meta(StreamId.ZERO, StreamId.ZERO, 0);
    }

    /**
     * What one actor has added to a stream. No other actor writes this record, and it is written after its entries.
     *
     * @param actor 0 where a key has a single copy, and for entries that come from outside
     * @param token random, so that origins are not used again after the stream was deleted
     * @param count the number of the latest entry. The ids of the writer's remaining entries ascend with their numbers
     * @param latest the id of that entry
     * @param lastAutomatic the highest id that the actor has chosen itself
     */
    record Writer(long actor, long token, long count, StreamId latest, StreamId lastAutomatic)
            implements StreamRecord {}

    /**
     * An entry that a group has delivered, and that is not acknowledged.
     *
     * @param group the {@linkplain Group#digest digest} of the group
     * @param origin of the entry, or {@link Origin#UNKNOWN}
     */
    record Pending(Bytes group, StreamId id, Origin origin, Bytes consumer, long deliveredMillis, long deliveries)
            implements StreamRecord {}

    /**
     * A member of a group.
     *
     * @param group the {@linkplain Group#digest digest} of the group
     * @param activeMillis when the consumer last got an entry; -1 for never
     */
    record Consumer(Bytes group, Bytes name, long seenMillis, long activeMillis) implements StreamRecord {}

    /**
     * A consumer group. It has to deliver the entries above its cursor, and those above its start that are not passed.
     *
     * @param cursor the highest id that was delivered
     * @param entriesRead -1 if it is not known
     * @param passed the origins that need no delivery
     */
    record Group(Bytes name, StreamId start, StreamId cursor, long entriesRead, List<Run> passed)
            implements StreamRecord {

        /**
         * No entry has the number 0, so nodes that do not know the run from here keep it like any other. Its last
         * number counts the {@linkplain #doubted doubted} deliveries.
         */
        private static final Origin CONTENDED = Origin.UNKNOWN;

        /** A group that delivers exactly the entries above an id. */
        public static Group after(Bytes name, StreamId id, long entriesRead) {
            return new Group(name, id, id, entriesRead, List.of());
        }

        /** Whether the group has met entries out of their order, or two replicas have changed it concurrently. */
        public boolean isContended() {
            return passed.stream().anyMatch(run -> run.first().equals(CONTENDED));
        }

        /** This group, {@linkplain #isContended contended}. */
        public Group contended() {
            return isContended() ? this : marked(0);
        }

        /** How many of the latest deliveries may have lost their pending entries. */
        public long doubted() {
            for (Run run : passed) {
                if (run.first().equals(CONTENDED)) {
                    return run.lastNumber();
                }
            }
            return 0;
        }

        /** This group, contended and with at least so many {@linkplain #doubted doubted} deliveries. */
        public Group doubting(long deliveries) {
            return marked(Math.max(deliveries, doubted()));
        }

        public Group undoubted() {
            return doubted() == 0 ? this : marked(0);
        }

        private Group marked(long doubted) {
            List<Run> marked = Stream.concat(
                            passed.stream().filter(run -> !run.first().equals(CONTENDED)),
                            Stream.of(new Run(CONTENDED, doubted)))
                    .sorted(Comparator.comparing(Run::first))
                    .toList();
            return new Group(name, start, cursor, entriesRead, marked);
        }

        /** Stands for the group in the names of records. */
        public Bytes digest() {
            return Element.digestOf(name);
        }
    }
}
