package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.deleting;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.scanning;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.local.StorageSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class StorageScanTest {
    @AutoClose
    private final StorageRig ann;

    StorageScanTest(@TempDir Path folder) {
        ann = new StorageRig(folder, 1);
        ann.start();
    }

    private RowPage page(Bytes after, String prefix, int limit, Set<PartitionId> partitions) {
        return done(ann.storage().call(new Requests.Scan(1, after, Bytes.utf8(prefix), limit, partitions, soon())));
    }

    /** All keys that a scan page by page shows. */
    private List<Key> pages(String prefix, int limit, Set<PartitionId> partitions) {
        List<Key> keys = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        while (true) {
            RowPage page = page(after, prefix, limit, partitions);
            page.rows().forEach(row -> keys.add(row.key()));
            if (page.last()) {
                return keys;
            }
            after = page.rows().getLast().key().bytes();
        }
    }

    private List<Key> put(String... keys) {
        for (String key : keys) {
            ann.put(key, "v");
        }
        return List.of(keys).stream().map(Key::of).sorted().toList();
    }

    private List<Key> putMany() {
        return put(IntStream.range(0, 200).mapToObj(number -> "key " + number).toArray(String[]::new));
    }

    @Test
    void pagesShowEveryKeyOnceInByteOrderOverAllPartitions() {
        List<Key> keys = putMany();
        for (int limit : new int[] {1, 7, 200, 1000}) {
            assertThat(pages("", limit, Set.of())).isEqualTo(keys);
        }
    }

    /**
     * The next page begins at any key of the previous one, as after a merge with the pages of other storages. A first
     * page is often repeated.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachPageShowsWhatWasWrittenAndDeletedSinceThePreviousOne(boolean isReverse) {
        ann.with(StorageRig.settings(StorageSettings.Durability.PERIODIC)).restart();
        Random random = new Random(1);
        ScanRange range = new ScanRange(Bytes.utf8("a2"), Bytes.utf8("a8"), isReverse);
        SortedSet<Key> model = new TreeSet<>(range.order());
        Bytes[] places = {Bytes.EMPTY, Bytes.EMPTY};
        for (int round = 0; round < 600; round++) {
            for (int change = random.nextInt(round % 40 == 0 ? 60 : 4); change > 0; change--) {
                String key = (random.nextInt(5) == 0 ? "b" : "a") + random.nextInt(100);
                if (random.nextInt(3) == 0) {
                    ann.done(deleting(key));
                    model.remove(Key.of(key));
                } else {
                    ann.put(key, random.nextInt(100) == 0 ? "v".repeat(600_000) : "v");
                    model.add(Key.of(key));
                }
            }
            int scan = random.nextInt(places.length);
            Bytes after = places[scan];
            int limit = 1 + random.nextInt(6);
            List<Key> expected = model.stream()
                    .filter(key -> range.contains(key) && range.precedes(after, key.bytes()))
                    .toList();

            RowPage page = done(
                    ann.storage().call(new Requests.Scan(1, after, Bytes.utf8("a"), limit, Set.of(), soon(), range)));

            List<Key> shown = page.rows().stream().map(RowPage.KeyedRow::key).toList();
            assertThat(shown).as("round %d", round).isEqualTo(page.last() ? expected : expected.subList(0, limit));
            places[scan] = page.last() || (after.isEmpty() && random.nextBoolean())
                    ? Bytes.EMPTY
                    : shown.get(random.nextBoolean() ? limit - 1 : random.nextInt(limit))
                            .bytes();
        }
    }

    @Test
    void theEstimateOfKeysCountsNeitherDeletedOnesNorLogRecordsNorRequestIds() {
        for (int number = 0; number < 20; number++) {
            ann.done(StorageRig.putting("key " + number, "v", Optional.empty(), "request " + number));
            ann.done(deleting("key " + (number - 1)));
        }

        assertThat(done(ann.storage().call(new Requests.Describe())).keysEstimate())
                .isOne();
    }

    @Test
    void aPageSaysWhetherItIsTheLast() {
        put("a", "b", "c");
        assertThat(page(Bytes.EMPTY, "", 2, Set.of()).last()).isFalse();
        assertThat(page(Bytes.EMPTY, "", 3, Set.of()).last()).isTrue();
        assertThat(page(Bytes.utf8("c"), "", 3, Set.of()).rows()).isEmpty();
    }

    @Test
    void aPrefixLimitsTheKeys() {
        put("a", "ab", "ab1", "ab2", "ac", "b");
        assertThat(pages("ab", 2, Set.of())).containsExactly(Key.of("ab"), Key.of("ab1"), Key.of("ab2"));
        assertThat(pages("x", 2, Set.of())).isEmpty();
        assertThat(page(Bytes.utf8("zebra"), "ab", 2, Set.of())).satisfies(page -> {
            assertThat(page.rows()).isEmpty();
            assertThat(page.last()).isTrue();
        });
    }

    @Test
    void someOfThePartitionsMayBeScanned() {
        List<Key> keys = putMany();
        Partitioning partitioning = new Partitioning(StorageRig.PARTITIONS);
        Set<PartitionId> odd = Set.of(new PartitionId(1), new PartitionId(3));
        assertThat(pages("", 10, odd))
                .isEqualTo(keys.stream()
                        .filter(key -> odd.contains(partitioning.partitionOf(key)))
                        .toList());
        assertThat(page(Bytes.EMPTY, "", 1, odd).covered()).containsOnlyKeys(odd);
    }

    @Test
    void largeRowsEndAPageEarly() {
        String mebibyte = "x".repeat(1 << 20);
        for (int key = 0; key < 6; key++) {
            ann.put("key " + key, mebibyte);
        }
        RowPage page = page(Bytes.EMPTY, "", 100, Set.of());
        assertThat(page.rows()).hasSize(2);
        assertThat(page.last()).isFalse();
        assertThat(pages("", 100, Set.of())).hasSize(6);
    }

    @Test
    void longKeysEndAPageEarlyToo() {
        for (int key = 0; key < 600; key++) {
            ann.mutate(StorageRig.putting("k".repeat(4000) + key, "v"));
        }
        ann.put("last", "v");
        assertThat(page(Bytes.EMPTY, "k", 10_000, Set.of()).rows()).hasSizeLessThan(550);
    }

    @Test
    void aScanShowsRowsAsTheyAreExportedAndCoversAbsentKeys() {
        put("a", "b");
        ann.done(deleting("a"));
        RowPage page = page(Bytes.EMPTY, "", 10, Set.of());
        assertThat(page.rows()).extracting(RowPage.KeyedRow::key).containsExactly(Key.of("b"));
        assertThat(page.rows().getFirst().row()).isEqualTo(ann.row("b"));
        PartitionId partition = new Partitioning(StorageRig.PARTITIONS).partitionOf(Key.of("a"));
        assertThat(page.covered().get(partition)).isEqualTo(ann.row("a").context());
    }

    @Test
    void aPageOfNoRowsIsRefused() {
        assertRefused(ann.storage().call(scanning(0)), Refusal.Reason.NOT_UNDERSTOOD);
    }
}
