package io.dotkv.replication.commit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.epoch.Electorate;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Term;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Whether the reports of the members 2 and 3 show that a batch of the member 1, in two partitions, is decided. */
class RecoveryPlanTest {
    private static final PartitionId P = new PartitionId(0);
    private static final PartitionId Q = new PartitionId(1);
    private static final Term OLD = new Term(1, 1);
    private static final Term LATER = new Term(2, 2);
    private static final Term LATEST = new Term(3, 3);
    private static final BatchHeader BATCH =
            new BatchHeader(new BatchId(new Actor(1, 1), 1), ImmutableSortedMap.of(P, OLD, Q, OLD), null);
    private static final BatchCall.Prepared PAST = report(LATER, LATER, LATER);

    @Test
    void aLaterTermInOnePartitionDecidesIt() {
        assertThat(isDecided(PAST, PAST)).isTrue();
        assertThat(isDecided(report(LATER, OLD, LATER), report(LATER, OLD, LATER)))
                .isTrue();
    }

    @Test
    void aMinorityDecidesNothing() {
        assertThat(isDecided(PAST, report(LATER, OLD, OLD))).isFalse();
    }

    @Test
    void unequalTermsDecideNothing() {
        assertThat(isDecided(PAST, report(LATEST, LATER, LATEST))).isFalse();
    }

    @Test
    void aReplicaThatHasPromisedAFurtherTermDoesNotCount() {
        assertThat(isDecided(PAST, report(LATEST, LATER, LATER))).isFalse();
    }

    @Test
    void aReplicaThatHoldsItOrHasNoVoteDoesNotCount() {
        var kept = new BatchCall.HeldHeader(BATCH.in(LATER), false, false, 0);
        var holding = new BatchCall.Prepared(0, LATER, PAST.accepted(), PAST.voting(), List.of(kept));
        var catchingUp = new BatchCall.Prepared(0, LATER, PAST.accepted(), ImmutableSortedSet.of(P), List.of());

        assertThat(isDecided(PAST, holding)).isFalse();
        assertThat(isDecided(PAST, catchingUp)).isFalse();
    }

    private static BatchCall.Prepared report(Term promised, Term inP, Term inQ) {
        return new BatchCall.Prepared(
                0, promised, ImmutableSortedMap.of(P, inP, Q, inQ), ImmutableSortedSet.of(P, Q), List.of());
    }

    private static boolean isDecided(BatchCall.Prepared second, BatchCall.Prepared third) {
        Quorum majority = new Quorum(0b111, 2);
        List<Electorate> electorates = BATCH.partitions().stream()
                .map(partition -> new Electorate(partition, 1, List.of(1, 2, 3), majority, majority))
                .toList();
        return RecoveryPlan.isDecided(BATCH, electorates, Map.of(2, second, 3, third));
    }
}
