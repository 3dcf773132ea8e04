package io.dotkv.replication.feed;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.Failure;
import io.dotkv.replication.paxos.Chosen;
import io.dotkv.replication.paxos.Result;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.feed.FeedPosition;
import io.dotkv.storage.strict.Group;
import io.dotkv.storage.strict.KeySpace;
import io.dotkv.storage.strict.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Named positions of consumers. A consumer group is a group of strict keys: its filter, its committed positions, and a
 * key with a time to live for each member. The members take the partitions in turn, in the order of their names.
 *
 * <p>Any thread.
 */
public final class ConsumerGroups {
    private static final long MEMBER_MILLIS = 10_000;
    private static final Bytes FILTER = Bytes.utf8("filter");
    private static final Bytes POSITIONS = Bytes.utf8("positions");
    private static final Bytes MEMBER = Bytes.utf8("member ");

    private final StrictKeys keys;
    private final Supplier<TokenCodec> tokens;

    /** A member is the one with this rank of so many. */
    record Share(int rank, int members, Map<PartitionId, FeedPosition> committed) {
        Set<PartitionId> of(List<PartitionId> all) {
            return IntStream.range(0, all.size())
                    .filter(index -> index % members == rank)
                    .mapToObj(all::get)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        }
    }

    ConsumerGroups(StrictKeys keys, Supplier<TokenCodec> tokens) {
        this.keys = keys;
        this.tokens = tokens;
    }

    /** Makes a consumer a member for some seconds. The first one creates the group. */
    CompletionStage<Result<Share>> join(Bytes name, String member, long filter, long deadlineNanos) {
        Key row = KeySpace.CONSUMERS.row(name);
        Bytes hash = Bytes.wrap(Longs.toByteArray(filter));
        Bytes own = MEMBER.concat(Bytes.utf8(member));
        Transaction join = Transaction.of(
                new Transaction.Put(own, Bytes.EMPTY, MEMBER_MILLIS), new Transaction.HasValue(FILTER, hash));
        return Result.then(keys.write(row, join, deadlineNanos), chosen -> {
            Group group = chosen.group();
            if (group.entry(FILTER).isEmpty()) {
                Transaction create =
                        Transaction.of(new Transaction.Put(FILTER, hash, 0), new Transaction.HasVersion(FILTER, 0));
                return Result.then(
                        keys.write(row, create, deadlineNanos), created -> join(name, member, filter, deadlineNanos));
            } else if (group.entry(own).isEmpty()) {
                return refused("The consumer group watches other keys or in another mode, or has too many members.");
            }
            List<Bytes> members = group.entries().keySet().stream()
                    .filter(key -> key.startsWith(MEMBER))
                    .toList();
            return Result.done(new Share(members.indexOf(own), members.size(), committed(group)));
        });
    }

    CompletionStage<Result<Chosen>> leave(Bytes name, String member, long deadlineNanos) {
        return keys.write(
                KeySpace.CONSUMERS.row(name),
                Transaction.of(new Transaction.Delete(MEMBER.concat(Bytes.utf8(member)))),
                deadlineNanos);
    }

    /** Stores the positions of a member's token. Those of other partitions stay. */
    public CompletionStage<Result<Chosen>> commit(Bytes name, String token, long deadlineNanos) {
        Key row = KeySpace.CONSUMERS.row(name);
        return Result.then(keys.read(row, deadlineNanos), read -> commit(row, read.group(), token, deadlineNanos));
    }

    private CompletionStage<Result<Chosen>> commit(Key row, Group group, String token, long deadlineNanos) {
        Optional<Group.Entry> filter = group.entry(FILTER);
        if (filter.isEmpty()) {
            return refused("There is no consumer group of this name. A watch with the name creates it.");
        }
        SortedMap<PartitionId, FeedPosition> positions = committed(group);
        try {
            positions.putAll(tokens.get()
                    .feed(token, Longs.fromByteArray(filter.get().value().array())));
        } catch (TokenCodec.RefusedException e) {
            return Result.refused(e.failure("The commit"));
        }
        Transaction store = Transaction.of(
                new Transaction.Put(POSITIONS, FeedPosition.encode(positions), 0),
                new Transaction.HasVersion(FILTER, filter.get().version()),
                new Transaction.HasVersion(
                        POSITIONS,
                        group.entry(POSITIONS).map(Group.Entry::version).orElse(0L)));
        return Result.then(
                keys.write(row, store, deadlineNanos),
                written -> switch (written.receipt().orElseThrow().status()) {
                    case APPLIED -> Result.done(written);
                    case CONDITION_FAILED -> commit(row, written.group(), token, deadlineNanos);
                    case OUT_OF_BOUNDS, NOT_A_NUMBER, GROUP_FULL ->
                        refused("The positions are too large for a consumer group.");
                });
    }

    /** Forgets the filter and the positions. A member that is still there creates the group again. */
    public CompletionStage<Result<Chosen>> delete(Bytes name, long deadlineNanos) {
        Transaction delete =
                new Transaction(List.of(), List.of(new Transaction.Delete(FILTER), new Transaction.Delete(POSITIONS)));
        return keys.write(KeySpace.CONSUMERS.row(name), delete, deadlineNanos);
    }

    private static SortedMap<PartitionId, FeedPosition> committed(Group group) {
        try {
            return FeedPosition.decode(
                    group.entry(POSITIONS).map(Group.Entry::value).orElse(Bytes.EMPTY));
        } catch (MalformedException e) {
            // Of a newer version. To begin again loses nothing.
            return new TreeMap<>();
        }
    }

    private static <T> CompletionStage<Result<T>> refused(String why) {
        return Result.refused(new Failure(Failure.Reason.CHANGE_IMPOSSIBLE, why));
    }
}
