package io.dotkv.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class WatchIndexTest {
    private final WatchIndex<FeedFilter> index = new WatchIndex<>();
    private final SplittableRandom random = new SplittableRandom(1);

    private Bytes name(int leastBytes) {
        byte[] bytes = new byte[random.nextInt(leastBytes, 5)];
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] = (byte) random.nextInt(-2, 2);
        }
        return Bytes.wrap(bytes);
    }

    @Test
    void itFindsTheFiltersThatMatchAndCoversEachOnce() {
        Set<FeedFilter> open = new LinkedHashSet<>();
        for (int step = 0; step < 2_000; step++) {
            FeedFilter filter =
                    new FeedFilter(FeedFilter.Mode.STATES, name(step % 50 == 0 ? 0 : 1), random.nextBoolean());
            if (open.add(filter)) {
                index.add(filter, filter);
            }
            if (open.size() > 15) {
                FeedFilter oldest = open.iterator().next();
                open.remove(oldest);
                index.remove(oldest, oldest);
            }
            Key key = new Key(name(1));
            Set<Bytes> keys = new TreeSet<>();
            Set<Bytes> prefixes = new TreeSet<>();
            index.match(key.bytes(), keys, prefixes);

            assertThat(index.of(keys, prefixes))
                    .containsExactlyInAnyOrderElementsOf(Sets.filter(open, each -> each.matches(key)));
            assertThat(index.covers())
                    .hasSizeLessThanOrEqualTo(WatchIndex.MOST_COVERS)
                    .flatMap(index::under)
                    .containsExactlyInAnyOrderElementsOf(open);
        }
    }

    @Test
    void coversLeaveOutTheKeysBetweenGroupsOfWatches() {
        for (int at = 0; at < 200; at++) {
            FeedFilter filter = new FeedFilter(
                    FeedFilter.Mode.STATES, Bytes.utf8((at < 100 ? "jobs/" : "users/") + at % 100), false);
            index.add(filter, filter);
        }

        assertThat(index.covers()).containsExactly(Bytes.utf8("jobs/"), Bytes.utf8("users/"));
    }
}
