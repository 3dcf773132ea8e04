package io.dotkv.client.feeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.ListGroupsRequest;
import io.dotkv.proto.feed.v1.ListedGroup;
import io.dotkv.proto.feed.v1.Mode;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchedKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class FeedsTest {
    private final String prefix = UUID.randomUUID() + "/";
    private final WatchOptions mine = WatchOptions.prefix(prefix);
    private DotKv db;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1));
    }

    @AfterEach
    void close() {
        db.close();
    }

    private List<ChangeBatch<String, String>> caughtUp(WatchOptions options) {
        return db.feeds().watch(options.untilCaughtUp()).batches().toList();
    }

    private static Stream<String> keys(List<ChangeBatch<String, String>> batches) {
        return batches.stream().flatMap(batch -> batch.changes().stream()).flatMap(change -> change.key().stream());
    }

    @Test
    void anOpenWatchHasTheWritesThatFollow() {
        db.keys().put(prefix + "before", "old");
        try (Watch<String, String> watch = db.feeds().watch(mine)) {
            db.keys().put(prefix + "after", "new");

            KeyChange<String, String> change = watch.changes().findFirst().orElseThrow();

            assertThat(change.kind()).isEqualTo(ChangeKind.WRITTEN);
            assertThat(change.key()).contains(prefix + "after");
            assertThat(change.content().register()).containsExactly("new");
        }
    }

    @Test
    void aGroupAndATokenContinueBehindWhatWasProcessed() {
        db.keys().put(prefix + "a", "1");
        List<ChangeBatch<String, String>> first = caughtUp(mine.inGroup(prefix));
        String token = first.getLast().token().orElseThrow();
        db.feeds().commit(prefix, token);
        db.keys().put(prefix + "b", "2");

        assertThat(keys(first)).containsExactly(prefix + "a");
        assertThat(keys(caughtUp(mine.after(token)))).containsExactly(prefix + "b");
        db.feeds().deleteGroup(prefix);
        assertThat(keys(caughtUp(mine.inGroup(prefix)))).containsExactlyInAnyOrder(prefix + "a", prefix + "b");
    }

    @Test
    void strictKeysChangeAsAGroup() {
        String tag = "{" + prefix + "}";
        db.strict().batch(batch -> batch.put(tag + "a", "1").put(tag + "b", "2"));

        assertThat(db.feeds()
                        .watch(WatchOptions.key(tag + "a")
                                .strict()
                                .fromBeginning()
                                .untilCaughtUp())
                        .changes())
                .flatMap(KeyChange::entries)
                .map(StrictEntry::value)
                .containsExactly("1", "2");
    }

    @Test
    void keysWithoutAHistoryAreRefused() {
        for (Runnable call : List.<Runnable>of(
                () -> assertThat(db.feeds().history(prefix).changes()).isEmpty(),
                () -> db.feeds().readAt(prefix, Instant.now()))) {
            assertThatThrownBy(call::run)
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo("NO_HISTORY"));
        }
    }

    @Test
    void theListOfGroupsSaysWhatTheyWatchAndWhenTheyCommitted() {
        var feeds = FeedServiceGrpc.newBlockingStub(SharedNode.channel());
        WatchRequest.Builder watch = WatchRequest.newBuilder().setUntilCaughtUp(true);
        var answers =
                feeds.watch(watch.setPrefix("orders/").setGroup(prefix + "a").build());
        db.feeds().commit(prefix + "a", Iterators.getLast(answers).getToken());
        feeds.watch(watch.setKey("{t}k").setStrict(true).setGroup(prefix + "b").build())
                .forEachRemaining(_ -> {});

        ListGroupsRequest.Builder request = ListGroupsRequest.newBuilder().setPrefix(prefix);
        List<ListedGroup> groups = feeds.listGroups(request.build()).getGroupsList();

        WatchedKeys.Builder keys = WatchedKeys.newBuilder().setMode(Mode.STATES);
        assertThat(groups).extracting(ListedGroup::getName).containsExactly(prefix + "a", prefix + "b");
        assertThat(groups)
                .extracting(ListedGroup::getWatches)
                .containsExactly(
                        keys.setPrefix("orders/").build(),
                        keys.setPrefix("{t}").setExact(true).setStrict(true).build());
        assertThat(groups).extracting(ListedGroup::hasLastCommit).containsExactly(true, false);
        assertThat(groups).extracting(ListedGroup::getPartitions).containsExactly(16, 1);
        assertThatThrownBy(() -> feeds.listGroups(request.setPageToken("wrong").build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "page token");
    }
}
