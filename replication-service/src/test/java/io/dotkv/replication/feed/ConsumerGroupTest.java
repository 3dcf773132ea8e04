package io.dotkv.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.Watch;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The optional parts of a group, which some nodes do not write. */
class ConsumerGroupTest {
    private static final FeedFilter FILTER = new FeedFilter(FeedFilter.Mode.CAUSAL_EVENTS, Bytes.utf8("k"), true);
    private static final PartitionId ONLY = new PartitionId(0);

    private ConsumerGroup group = new ConsumerGroup(Group.empty(0));

    private void apply(Transaction transaction) throws Exception {
        group = new ConsumerGroup(group.keys()
                .apply(transaction, TransactionId.of("t" + group.keys().version())));
    }

    @Test
    void aGroupThatHasOnlyTheHashOfItsFilterWatchesSomethingUnknown() throws Exception {
        apply(ConsumerGroup.create(FILTER, GroupUser.ANONYMOUS, List.of(ONLY), 7));
        assertThat(group.watched()).contains(FILTER);
        assertThat(group.filter()).isEqualTo(Watch.hashOf(FILTER));
        apply(Transaction.of(new Transaction.Put(Bytes.utf8("filter"), Bytes.wrap(Longs.toByteArray(5)), 0)));
        assertThat(group.watched()).isEmpty();
    }

    @Test
    void theTimeOfACommitIsNotTakenForThatOfALaterOne() throws Exception {
        apply(ConsumerGroup.create(FILTER, GroupUser.ANONYMOUS, List.of(ONLY), 7));
        apply(group.commit(Map.of(ONLY, FeedPosition.BEGINNING), Optional.empty(), 9)
                .orElseThrow());
        assertThat(group.lastCommitMillis()).hasValue(9);
        assertThat(group.committedMillis()).as("the time of its creation").hasValue(7);
        apply(Transaction.of(new Transaction.Put(Bytes.utf8("positions"), Bytes.EMPTY, 0)));
        assertThat(group.lastCommitMillis()).isEmpty();
    }
}
