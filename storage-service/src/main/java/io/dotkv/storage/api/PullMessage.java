package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Optional;

/** One message of the answer to a pull. The messages of one partition's answer carry one random id. */
public sealed interface PullMessage {
    /** The partition it is about. */
    PartitionId partition();

    /** The length of its keys and values. */
    default long sizeBytes() {
        return this instanceof Rows rows
                ? rows.deltas.stream()
                        .mapToLong(delta -> delta.key().bytes().length() + Leaf.sizeBytes(delta.leaves()))
                        .sum()
                : 0;
    }

    /**
     * Rows that the puller misses something of.
     *
     * @param deltas each row whole, under its fill, with those of its events that the puller misses, in byte order of
     *     the key
     * @param whole present in a full answer: these are all rows that the sender has in this range of keys
     * @param base what each of the contexts contains, so that it need not travel with each; may be empty
     * @param names by which the missing events were asked for. Those of events that have left the log
     *     come behind all rows, with the keys of the writes
     * @param unreadable a sentence for each row that was sent and could not be decoded. Such a message has no range
     * @param bare the dots of the leaves that come without path, time and payload, since the puller's clock had them
     */
    record Rows(
            PartitionId partition,
            long answer,
            List<Delta> deltas,
            Optional<KeyRange> whole,
            DotSet base,
            List<IdentifiedWrite> names,
            List<String> unreadable,
            DotSet bare)
            implements PullMessage {
        public Rows {
            deltas = List.copyOf(deltas);
            names = List.copyOf(names);
            unreadable = List.copyOf(unreadable);
        }

        /** Rows whose leaves are whole, and all readable. */
        public Rows(
                PartitionId partition,
                long answer,
                List<Delta> deltas,
                Optional<KeyRange> whole,
                DotSet base,
                List<IdentifiedWrite> names) {
            this(partition, answer, deltas, whole, base, names, List.of(), DotSet.EMPTY);
        }

        /** A part of this message, which its sender could have sent as well. */
        public Rows with(List<Delta> some, Optional<KeyRange> range) {
            return new Rows(partition, answer, some, range, base, names, List.of(), bare);
        }
    }

    /**
     * The answer of a partition is complete.
     *
     * @param batches how many {@link Rows} it had; for people
     * @param full whether every row of the partition was among them: so when the log no longer had what was missing
     * @param clock the sender's clock at the snapshot that was sent
     * @param voting whether the sender votes, so that it counts as a donor
     * @param node the number of the sending node
     * @param asker the replica that asked, by the name in its clock: an answer to an earlier life of it makes no donor
     * @param placement the placement number of the sender at the snapshot: every write that it has accepted under an
     *     older one is in the snapshot
     * @param votesLocally whether the sender counts as a donor for the writes of its region
     * @param terms those of the sender, for a replica of its region that catches up
     */
    record End(
            PartitionId partition,
            long answer,
            int batches,
            boolean full,
            DotSet clock,
            boolean voting,
            int node,
            String asker,
            long placement,
            boolean votesLocally,
            TermState terms)
            implements PullMessage {
        public End {
            votesLocally |= voting;
        }

        public End(
                PartitionId partition,
                long answer,
                int batches,
                boolean full,
                DotSet clock,
                boolean voting,
                int node,
                String asker,
                long placement,
                boolean votesLocally) {
            this(partition, answer, batches, full, clock, voting, node, asker, placement, votesLocally, TermState.NONE);
        }

        public End with(TermState otherTerms, long otherPlacement) {
            return new End(
                    partition,
                    answer,
                    batches,
                    full,
                    clock,
                    voting,
                    node,
                    asker,
                    otherPlacement,
                    votesLocally,
                    otherTerms);
        }

        /** From a sender that has the full vote or none. */
        public End(
                PartitionId partition,
                long answer,
                int batches,
                boolean full,
                DotSet clock,
                boolean voting,
                int node,
                String asker,
                long placement) {
            this(partition, answer, batches, full, clock, voting, node, asker, placement, voting);
        }
    }

    /** The partition cannot be pulled from there. */
    record Unavailable(PartitionId partition, Refusal refusal) implements PullMessage {
        /** The puller wanted a {@linkplain Requests.FarPull#brief brief} answer, and lacks too much for one. */
        public static Unavailable deferred(PartitionId partition) {
            return new Unavailable(
                    partition, new Refusal(Refusal.Reason.OVERLOADED, 0, "too much is missing for a brief answer"));
        }

        public boolean isDeferred() {
            return refusal.reason() == Refusal.Reason.OVERLOADED;
        }
    }

    /**
     * A range of keys of which a sender has sent every row.
     *
     * @param after the range begins behind this key; with the first key when empty
     * @param upTo the last key of the range; empty for the end of the partition
     * @param covered what the sender covers of every key: a key that is not among the rows is absent under this context
     */
    record KeyRange(Bytes after, Optional<Bytes> upTo, DotSet covered) {
        /** The range up to and including one of its keys. */
        public KeyRange upTo(Key last) {
            return new KeyRange(after, Optional.of(last.bytes()), covered);
        }

        /** The range behind one of its keys. */
        public KeyRange behind(Key last) {
            return new KeyRange(last.bytes(), upTo, covered);
        }

        /** Whether the key is in the range. */
        public boolean contains(Key key) {
            return key.bytes().compareTo(after) > 0
                    && (upTo.isEmpty() || key.bytes().compareTo(upTo.get()) <= 0);
        }
    }
}
