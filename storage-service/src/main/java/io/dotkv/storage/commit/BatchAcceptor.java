package io.dotkv.storage.commit;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.TermState;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The acceptor of Multi-Paxos for the partitions of one storage: their terms, and the batches that it holds. Unlike a
 * log, batches have no order, because a key is in one undecided batch at most.
 *
 * <p>A home proposes in a term only when the batches that its recovery has kept are stable. So a proposal also tells
 * that each batch of an earlier term is void or stable, and need not be held. The exception is a batch with
 * segments, which a majority may still hold in the new term.
 *
 * <p>The caller stores what the {@link Changes} are told, before it answers. One thread at a time.
 */
public final class BatchAcceptor {
    private final Map<PartitionId, TermState> terms = new HashMap<>();
    private final LinkedHashMap<BatchId, BatchHeader> held = new LinkedHashMap<>();

    public interface Changes {
        void changed(PartitionId partition, TermState terms);

        void dropped(BatchId id);
    }

    public TermState termsOf(PartitionId partition) {
        return terms.getOrDefault(partition, TermState.NONE);
    }

    /** Takes the terms that the disk or a donor has. */
    public void merge(PartitionId partition, TermState others, Changes changes) {
        TermState merged = termsOf(partition).merge(others);
        if (!merged.equals(termsOf(partition))) {
            terms.put(partition, merged);
            changes.changed(partition, merged);
        }
    }

    /** Takes a batch that the disk has. */
    public void load(BatchHeader batch) {
        held.put(batch.id(), batch);
    }

    /** Returns the highest earlier promise. The term is promised only if it is after that. */
    public Term prepare(Term term, Collection<PartitionId> partitions, Changes changes) {
        Term highest = highestPromise(partitions);
        if (term.isAfter(highest)) {
            partitions.forEach(partition -> merge(partition, new TermState(term, Term.NONE), changes));
        }
        return highest;
    }

    private Term highestPromise(Collection<PartitionId> partitions) {
        return partitions.stream()
                .map(partition -> termsOf(partition).promised())
                .reduce(Term.NONE, Term::max);
    }

    /** Whether {@link #hold} would change terms, and drop other batches. */
    public boolean isNews(BatchHeader batch) {
        return Iterables.any(
                batch.terms().entrySet(),
                each -> each.getValue().isAfter(termsOf(each.getKey()).accepted()));
    }

    /** Takes the proposal of a home, unless a later term was promised. */
    public boolean hold(BatchHeader batch, Changes changes) {
        if (!restore(batch)) {
            return false;
        } else if (isNews(batch)) {
            batch.terms().forEach((partition, term) -> merge(partition, new TermState(term, term), changes));
            dropOutdated(changes);
        }
        return true;
    }

    /** Takes a batch that a recovery keeps, unless a later term was promised. */
    public boolean restore(BatchHeader batch) {
        boolean hasEnded = Iterables.any(
                batch.terms().entrySet(),
                each -> termsOf(each.getKey()).promised().isAfter(each.getValue()));
        if (!hasEnded) {
            load(batch);
        }
        return !hasEnded;
    }

    /** Takes the result of a recovery. If this returns true, the caller stores the kept batches with the new term. */
    public boolean accept(Term term, Collection<PartitionId> partitions, List<BatchId> kept, Changes changes) {
        if (highestPromise(partitions).isAfter(term) || !kept.stream().allMatch(held::containsKey)) {
            return false;
        }
        kept.forEach(id -> held.computeIfPresent(id, (_, batch) -> batch.in(term)));
        partitions.forEach(partition -> merge(partition, new TermState(term, term), changes));
        dropOutdated(changes);
        return true;
    }

    private void dropOutdated(Changes changes) {
        for (BatchHeader batch : held()) {
            if (Iterables.any(
                    batch.terms().entrySet(),
                    each -> termsOf(each.getKey()).accepted().isAfter(each.getValue()))) {
                forget(batch.id());
                changes.dropped(batch.id());
            }
        }
    }

    /** Ends the hold of a batch that is stable or void. */
    public void forget(BatchId id) {
        held.remove(id);
    }

    public List<BatchHeader> held() {
        return List.copyOf(held.sequencedValues());
    }
}
