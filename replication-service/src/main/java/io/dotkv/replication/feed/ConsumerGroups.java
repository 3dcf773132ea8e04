package io.dotkv.replication.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads and changes the stored state of each {@link ConsumerGroup}. Any thread. */
public final class ConsumerGroups {
    private final StrictKeys keys;
    private final Supplier<TokenCodec> tokens;
    private final Clock clock;

    /** A consumer that wants to be a member, with its filter and the partitions that it has keys in. */
    record Candidate(Watch.InGroup group, String name, FeedFilter filter, List<PartitionId> partitions) {
        Key row() {
            return KeySpace.CONSUMERS.row(group.name());
        }
    }

    ConsumerGroups(StrictKeys keys, Supplier<TokenCodec> tokens, Clock clock) {
        this.keys = keys;
        this.tokens = tokens;
        this.clock = clock;
    }

    /**
     * Makes a consumer a member for some seconds. The first one creates the group. Returns the group with it.
     *
     * @param known an earlier state of the group, which saves a read
     */
    CompletionStage<Result<ConsumerGroup>> join(Candidate who, Optional<ConsumerGroup> known, long deadlineNanos) {
        return known.isPresent()
                ? join(who, known.get(), deadlineNanos)
                : Result.then(
                        keys.read(who.row(), deadlineNanos),
                        read -> join(who, new ConsumerGroup(read.group()), deadlineNanos));
    }

    private CompletionStage<Result<ConsumerGroup>> join(Candidate who, ConsumerGroup known, long deadlineNanos) {
        if (!known.exists()) {
            Transaction create = ConsumerGroup.create(who.filter, who.group.user(), who.partitions, clock.wallMillis());
            return change(who, create, deadlineNanos, created -> join(who, created, deadlineNanos));
        } else if (!known.admits(who.group.user())) {
            return denied();
        } else if (known.filter() != Watch.hashOf(who.filter)) {
            return refused("The consumer group watches other keys or in another mode.");
        }
        return change(who, known.join(who.name), deadlineNanos, Result::done);
    }

    private CompletionStage<Result<ConsumerGroup>> change(
            Candidate who,
            Transaction transaction,
            long deadlineNanos,
            Function<ConsumerGroup, CompletionStage<Result<ConsumerGroup>>> applied) {
        return Result.then(keys.write(who.row(), transaction, deadlineNanos), written -> {
            ConsumerGroup group = new ConsumerGroup(written.group());
            return switch (written.receipt().orElseThrow().status()) {
                case APPLIED -> applied.apply(group);
                case CONDITION_FAILED -> join(who, group, deadlineNanos);
                case OUT_OF_BOUNDS, NOT_A_NUMBER, GROUP_FULL -> refused("The consumer group has too many members.");
            };
        });
    }

    CompletionStage<Result<Chosen>> leave(Candidate who, long deadlineNanos) {
        return keys.write(who.row(), ConsumerGroup.leave(who.name), deadlineNanos);
    }

    /** Stores the positions of a member's token, except where a later token of the group was committed. */
    public CompletionStage<Result<Chosen>> commit(Bytes name, GroupUser user, String token, long deadlineNanos) {
        return Result.then(
                keys.read(KeySpace.CONSUMERS.row(name), deadlineNanos),
                read -> commit(name, user, token, read, deadlineNanos));
    }

    private CompletionStage<Result<Chosen>> commit(
            Bytes name, GroupUser user, String text, Chosen known, long deadlineNanos) {
        ConsumerGroup group = new ConsumerGroup(known.group());
        if (!group.exists()) {
            return refused("There is no consumer group of this name. A watch with the name creates it.");
        } else if (!group.admits(user)) {
            return denied();
        }
        Optional<Transaction> store;
        try {
            TokenCodec.FeedToken token = tokens.get().feed(text, group.filter());
            store = group.commit(token.positions(), Generation.decode(token.generation(), name), clock.wallMillis());
        } catch (TokenCodec.RefusedException e) {
            return Result.refused(e.failure("The commit"));
        } catch (MalformedException e) {
            return refused("The token or the consumer group is of a newer version. Commit through a newer node.");
        }
        if (store.isEmpty()) {
            return Result.done(known);
        }
        return Result.then(
                keys.write(KeySpace.CONSUMERS.row(name), store.get(), deadlineNanos),
                written -> switch (written.receipt().orElseThrow().status()) {
                    case APPLIED -> Result.done(written);
                    case CONDITION_FAILED -> commit(name, user, text, written, deadlineNanos);
                    case OUT_OF_BOUNDS, NOT_A_NUMBER, GROUP_FULL ->
                        refused("The positions are too large for a consumer group.");
                });
    }

    /** Forgets the filter, the owner and the positions. A member that is still there creates the group again. */
    public CompletionStage<Result<Chosen>> delete(Bytes name, long deadlineNanos) {
        return keys.write(KeySpace.CONSUMERS.row(name), ConsumerGroup.DELETE, deadlineNanos);
    }

    private static <T> CompletionStage<Result<T>> denied() {
        return Result.refused(
                new Failure(
                        Failure.Reason.FOREIGN_GROUP,
                        "The consumer group belongs to another user. Choose another name, or get the role write for its name."));
    }

    private static <T> CompletionStage<Result<T>> refused(String why) {
        return Result.refused(new Failure(Failure.Reason.CHANGE_IMPOSSIBLE, why));
    }
}
