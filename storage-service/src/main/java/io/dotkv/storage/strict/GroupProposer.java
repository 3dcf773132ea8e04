package io.dotkv.storage.strict;

import com.google.common.hash.Hashing;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.strict.BallotPromise;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.GroupWaits;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.ProposalAges;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The proposer of a replica for the strict keys of its partition. The strict keys that share a row are a <i>group</i>.
 * The proposer applies transactions to its own rows, one after the other, and does not wait until a proposal is chosen:
 * each proposal contains those before it.
 *
 * <p>One ballot serves all groups of the partition. The coordinator of a transaction asks a majority of the replicas to
 * promise that ballot, and passes their promises to the proposer. Each promise has that replica's clock, and its row of
 * the transaction's group. Once the proposer's replica has all events of those clocks, it has all proposals that were
 * chosen under lower ballots, and needs no further promises. Until then, each transaction must come with promises for
 * its own group, as in plain CASPaxos.
 *
 * <p>A group's older receipts are archived in separate rows, which promises do not contain. So a transaction that may
 * be a retry with an archived receipt is rejected until the replica has all chosen proposals.
 *
 * <p>Source: Rystsov, <i>CASPaxos: Replicated State Machines without logs</i>, 2018.
 *
 * <p>One thread, the shard's.
 */
public final class GroupProposer {
    /** How long transactions wait for this replica to catch up by pulls, before they try another replica. */
    private static final long CATCH_UP_MILLIS = 2_000;

    private final RowWriter rows;
    private final BallotPromise promise = new BallotPromise();
    private final ProposalAges ages = new ProposalAges();
    private final GroupWaits waits = new GroupWaits();
    private PartitionBallot ballot = PartitionBallot.NONE;

    /** The events that a majority had when it promised the ballot; null before that promise. */
    private @Nullable DotSet prepared;

    private long ballotMillis;
    private ArchivedReceipts pages;
    private ExpiryListener onExpiry = ExpiryListener.NONE;

    private volatile @Nullable LastProposal last;

    /** @param written completes when this proposal is durable, and with it all earlier proposals */
    public record LastProposal(PartitionBallot ballot, CompletionStage<Outcome<Boolean>> written) {}

    public GroupProposer(RowWriter rows) {
        this.rows = rows;
        this.pages = new ArchivedReceipts(rows);
    }

    /** Sets the listener that is told when a proposal drops a key because it has expired. */
    public void onExpiry(ExpiryListener listener) {
        onExpiry = listener;
    }

    /** What the replica has promised as an acceptor. Any thread. */
    public BallotPromise promise() {
        return promise;
    }

    /** The last proposal with which the proposer has answered; null before the first. Any thread. */
    public @Nullable LastProposal last() {
        return last;
    }

    /** Records a proposal, before the coordinator gets it. */
    public void proposed(LastProposal proposal) {
        last = proposal;
    }

    /** The calls that wait for a change of a group. Any thread. */
    public GroupWaits waits() {
        return waits;
    }

    /**
     * How long ago proposals were made, as far as this replica knows. A promise tells these ages to a new proposer, so
     * that the times to live of keys go on running there. Any thread.
     */
    public List<ProposalAges.Age> ages(Clock clock) {
        return ages.at(monotonicMillis(clock));
    }

    /** Notes the times of the proposals in a row that has arrived, so that their ages are known. Any thread. */
    public void received(Row row, Clock clock) {
        for (Leaf leaf : row.leaves()) {
            Proposal.timeOf(leaf.payload()).ifPresent(time -> ages.add(time, monotonicMillis(clock)));
        }
    }

    /** All events of the replica, with those that are staged. */
    public DotSet events() {
        return rows.clock();
    }

    /** Stages a proposal, unless the newest proposal is of this ballot and the transaction changes nothing. */
    public PaxosReply propose(Actor own, Clock clock, PaxosCall call, PaxosCall.Propose step)
            throws DamagedRowException, MalformedException, ImpossibleChangeException {
        Row stored = rows.row(call.key());
        List<Row> known = new ArrayList<>(List.of(stored.fill(rows.clock())));
        step.promises().forEach(each -> known.add(each.row()));
        Optional<Proposal> newest = Proposal.newest(known);
        newest.ifPresent(proposal -> promise.raise(proposal.ballot()));
        long wallMillis = clock.wallMillis();
        long nowMillis = monotonicMillis(clock);
        step.promises().forEach(each -> each.ages().forEach(age -> ages.add(age, nowMillis)));
        ages.add(new ProposalAges.Age(own, nowMillis, 0), nowMillis);
        if (!takeBallot(own, call.ballot(), step, nowMillis)) {
            return new PaxosReply.Rejected(promise.ballot());
        } else if (!isPrepared(call.ballot(), step.promises())) {
            return new PaxosReply.Unprepared(ballot);
        } else if (newest.isEmpty() && step.transaction().isRead()) {
            return new PaxosReply.Proposed(ballot, Row.EMPTY, 0, stampsOf(step.transaction()));
        }
        Function<Proposal, Group> now = proposal -> proposal.groupAt(own, wallMillis, nowMillis, ages);
        Group before = newest.isPresent()
                ? now.apply(newest.get())
                : Group.empty(Math.max(ballot.epoch() * Group.VERSIONS_OF_EPOCH, promise.deletedVersion()));
        if (before.mayHaveForgotten(step.id())) {
            if (!hasAllChosen()) {
                return new PaxosReply.Rejected(ballot);
            }
            Optional<Receipt> receipt = pages.find(call.key(), step.id(), now, nowMillis);
            before = receipt.isPresent() ? before.recall(receipt.get()) : before;
        } else if (step.transaction().move().orElse(null) instanceof Transaction.Archive archive) {
            pages.add(call.key(), archive.receipts(), nowMillis);
        }
        Group after = step.transaction().isRead() ? before : before.apply(step.transaction(), step.id());
        if (stored.leaves().size() == 1 && newest.isPresent() && isOwn(newest.get(), after.version())) {
            rows.staging().holds(stored);
            return new PaxosReply.Proposed(
                    ballot, known.getFirst(), nowMillis - newest.get().monotonicMillis(), stampsOf(step.transaction()));
        }
        Proposal next = new Proposal(ballot, rows.next(own), wallMillis, nowMillis, after);
        Delta delta = MultiValueRegister.replaceSeen(
                call.key(), next.dot(), HybridTime.ofMillis(wallMillis), next.encode(), known.getFirst());
        rows.join(delta, stored);
        if (newest.isPresent()) {
            tellExpired(call.key(), newest.get().group(), before);
        }
        if (after.receipt(step.id()).filter(Receipt::isApplied).isPresent()) {
            step.transaction()
                    .changes()
                    .forEach(change -> rows.staging().stamps().written(stamped(change.key())));
        }
        return new PaxosReply.Proposed(
                ballot, new Row(delta.leaves(), delta.context()), 0, stampsOf(step.transaction()));
    }

    /**
     * If the transaction only reads, returns a stamp for the key of each of its conditions: a number that differs after
     * each change of the key. Other proposers may have changed the key between two ballots of this replica, so the
     * stamp also depends on the ballot.
     */
    private List<Long> stampsOf(Transaction transaction) {
        if (!transaction.isRead() || transaction.conditions().isEmpty()) {
            return List.of();
        }
        long ofBallot = Hashing.farmHashFingerprint64()
                .newHasher()
                .putLong(ballot.epoch())
                .putLong(ballot.round())
                .putInt(ballot.node())
                .hash()
                .asLong();
        return transaction.conditions().stream()
                .map(condition -> ofBallot ^ rows.staging().stamps().of(stamped(condition.key()), 0))
                .toList();
    }

    /**
     * The name under which the stamp of a strict key is kept. No row has this name, so a write of another key in the
     * same group does not change the stamp.
     */
    private static Key stamped(Bytes key) {
        return new Key(Key.RESERVED.concat(Bytes.utf8("w")).concat(key));
    }

    private void tellExpired(Key row, Group then, Group now) {
        if (now.entries().size() < then.entries().size() && row.bytes().startsWith(KeySpace.KEYS.prefix())) {
            then.entries().forEach((key, entry) -> {
                if (!now.entries().containsKey(key)) {
                    tellExpired(key, entry.value());
                }
            });
        }
    }

    private void tellExpired(Bytes key, Bytes value) {
        if (MemoryValue.endsWithLastField(value)) {
            onExpiry.expired(key, true, ExpiryListener.Expiry.FIELDS);
            onExpiry.expired(key, true, ExpiryListener.Expiry.EMPTIED_HASH);
        } else {
            onExpiry.expired(key, true, ExpiryListener.Expiry.KEY);
        }
    }

    /** Whether the proposer has had its ballot for a long time, and still lacks events that a majority had. */
    public boolean isFarBehind(Clock clock) {
        return ballot.equals(promise.ballot())
                && prepared != null
                && !hasAllChosen()
                && monotonicMillis(clock) - ballotMillis > CATCH_UP_MILLIS;
    }

    /** Frees the memory of receipts whose time has passed. Called now and then. */
    public void forgetOldReceipts(Clock clock) {
        pages.dropOld(monotonicMillis(clock));
    }

    private boolean hasAllChosen() {
        return prepared != null && rows.clock().containsAll(prepared);
    }

    private boolean isOwn(Proposal proposal, long version) {
        return proposal.ballot().equals(ballot) && proposal.group().version() == version;
    }

    /**
     * Keeps the ballot or takes a higher one. Returns false if the coordinator first has to learn of a newer version of
     * the agreed state, or of another proposer. A ballot's <i>epoch</i> is the version of the agreed state under which
     * it was taken.
     *
     * @param known the ballot that the coordinator has named in its call
     */
    private boolean takeBallot(Actor own, PartitionBallot known, PaxosCall.Propose step, long nowMillis) {
        PartitionBallot promised = promise.ballot();
        if (ballot.node() != 0 && ballot.equals(promised) && ballot.placement() == step.partitionPlacement()) {
            return true;
        }
        boolean isOfOther = promised.node() != 0 && promised.node() != own.node();
        if (promised.epoch() > step.epoch() || (isOfOther && promised.isAbove(known))) {
            return false;
        }
        long round = promised.epoch() == step.epoch() ? promised.round() + 1 : 1;
        ballot = new PartitionBallot(step.epoch(), round, own.node(), step.partitionPlacement());
        prepared = null;
        ballotMillis = nowMillis;
        pages = new ArchivedReceipts(rows);
        return promise.raise(ballot).equals(ballot);
    }

    private boolean isPrepared(PartitionBallot promised, List<PaxosReply.Promised> promises) {
        if (hasAllChosen()) {
            prepared = DotSet.EMPTY;
            return true;
        } else if (promises.isEmpty() || !promised.equals(ballot)) {
            return false;
        }
        promises.forEach(each -> promise.deleted(each.deletedVersion()));
        prepared = promises.stream().map(PaxosReply.Promised::clock).reduce(DotSet.EMPTY, DotSet::union);
        return true;
    }

    /**
     * Stages an ordinary delete of an empty group's row. A late proposal of a lower ballot must not bring the group
     * back. So the caller has collected the dots of all such proposals from the replicas, in {@code step.drained()}.
     * The delete is rejected unless this replica's clock, and so the delete's context, covers them.
     */
    public PaxosReply remove(Actor own, Clock clock, PaxosCall call, PaxosCall.Remove step)
            throws DamagedRowException, MalformedException {
        Row stored = rows.row(call.key());
        boolean isEmpty = Proposal.newest(List.of(stored))
                .filter(newest -> isOwn(newest, step.version())
                        && newest.group().entries().isEmpty())
                .filter(newest -> newest.groupAt(own, clock.wallMillis(), monotonicMillis(clock), ages)
                        .isEmpty())
                .isPresent();
        if (!isEmpty
                || !ballot.equals(call.ballot())
                || !rows.clock().containsAll(step.drained())
                || step.version() >= (ballot.epoch() + 1) * Group.VERSIONS_OF_EPOCH) {
            return new PaxosReply.Rejected(promise.ballot());
        }
        promise.deleted(step.version());
        rows.rewrite(own, call.key(), stored, List.of());
        return new PaxosReply.Accepted(ballot);
    }

    private static long monotonicMillis(Clock clock) {
        return Math.floorDiv(clock.monotonicNanos(), 1_000_000L);
    }
}
