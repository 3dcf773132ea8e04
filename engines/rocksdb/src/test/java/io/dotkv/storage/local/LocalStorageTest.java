package io.dotkv.storage.local;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.deleting;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.onThreads;
import static io.dotkv.storage.StorageRig.putting;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.refusal;
import static io.dotkv.storage.StorageRig.scanning;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.testkit.NotedSpan;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageDescription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One storage on RocksDB: what it does with each request, and what it refuses. */
@Tag("integration")
class LocalStorageTest {
    private final Path folder;

    @AutoClose
    private final StorageRig ann;

    LocalStorageTest(@TempDir Path folder) {
        this.folder = folder;
        ann = new StorageRig(folder, 1);
        ann.start();
    }

    @Test
    void whatWasPutIsReadAndWhatWasDeletedIsNot() {
        ann.put("cart", "apples");
        assertThat(ann.values("cart")).containsExactly("apples");
        assertThat(ann.done(deleting("cart")).replaced()).isEqualTo(1);
        assertThat(ann.values("cart")).isEmpty();
        assertThat(ann.row("never").leaves()).isEmpty();
    }

    @Test
    void aMutationThatNobodyWaitsForAnyMoreIsNotBegun() {
        CompletableFuture<Outcome<Confirmation>> ended = new CompletableFuture<>();
        ann.storage().mutate(putting("cart", "apples"), new MutationListener() {
            @Override
            public void assigned(StampedWrite stamped) {
                throw new AssertionError("it was begun");
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                ended.complete(outcome);
            }

            @Override
            public boolean isGivenUp() {
                return true;
            }
        });
        assertRefused(ended, Refusal.Reason.EXPIRED);
        assertThat(ann.values("cart")).isEmpty();
    }

    @Test
    void siblingsAreCountedAndPartsOfDataTypesAndEqualValuesAreNot() {
        ann.apply(twoLeaves(1, "set", Bytes.utf8("\u0004\u0001a"), Bytes.utf8("\u0004\u0001b"), "x", "y"));
        ann.apply(twoLeaves(3, "equal", Bytes.EMPTY, Bytes.EMPTY, "apple", "apple"));
        assertThat(done(ann.storage().call(new Requests.Describe())).siblings())
                .isEqualTo(new StorageDescription.Siblings(0, 0, 0));
        ann.apply(twoLeaves(5, "cart", Bytes.EMPTY, Bytes.EMPTY, "apple", "pear"));
        assertThat(done(ann.storage().call(new Requests.Describe())).siblings())
                .isEqualTo(new StorageDescription.Siblings(1, 2, 0));
    }

    private static Delta twoLeaves(
            long counter, String key, Bytes firstPath, Bytes secondPath, String firstValue, String secondValue) {
        Dot first = new Dot(new Actor(2, 1), counter);
        Dot second = new Dot(new Actor(2, 1), counter + 1);
        return new Delta(
                Key.of(key),
                List.of(
                        new Leaf(first, firstPath, HybridTime.ofMillis(1), Bytes.utf8(firstValue)),
                        new Leaf(second, secondPath, HybridTime.ofMillis(2), Bytes.utf8(secondValue))),
                DotSet.of(List.of(first, second)),
                List.of(first, second));
    }

    @Test
    void writersThatCallAtOnceShareASync() throws InterruptedException {
        AtomicInteger writes = new AtomicInteger();
        ann.engine().beforeWrite(writes::incrementAndGet);
        int each = 200;
        List<StorageRig.Told> told = Collections.synchronizedList(new ArrayList<>());
        onThreads(4, writer -> {
            for (int put = 0; put < each; put++) {
                told.add(ann.mutate(putting("key " + put, writer + " " + put)));
            }
        });
        told.forEach(one -> done(one.ended));
        assertThat(told).hasSize(4 * each);
        assertThat(writes.get()).isLessThan(4 * each / 2);
        assertThat(done(ann.storage().call(new Requests.Clocks(Set.of()))).stream()
                        .mapToLong(clock -> clock.clock().size())
                        .sum())
                .isEqualTo(4L * each);
        assertThat(ann.values("key 7")).hasSize(1);
    }

    @Test
    void theListenerHearsOfTheDotBeforeItHearsOfTheEnd() {
        List<String> heard = new ArrayList<>();
        StorageRig.Told told = new StorageRig.Told();
        ann.storage().mutate(putting("cart", "apples"), new MutationListener() {
            @Override
            public void assigned(StampedWrite stamped) {
                heard.add("assigned " + stamped.delta().events());
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                heard.add("ended " + outcome);
                told.ended(outcome);
            }
        });
        done(told.ended);
        assertThat(heard).containsExactly("assigned [1.1:1]", "ended " + Outcome.done(new Confirmation(1, 0)));
    }

    @Test
    void aListenerThatThrowsHarmsNobodyElse() {
        MutationListener bad = new MutationListener() {
            @Override
            public void assigned(StampedWrite stamped) {
                throw new IllegalStateException("a test's listener does not want to know");
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                throw new IllegalStateException("a test's listener does not want to know");
            }
        };
        ann.storage().mutate(putting("cart", "apples"), bad);
        ann.storage().mutate(putting("cart", "late", Optional.of(DotSet.upTo(new Actor(1, 9), 1)), ""), bad);
        ann.put("cart", "pears");
        assertThat(ann.values("cart")).containsExactly("pears");
        assertThat(ann.fatal).isEmpty();
    }

    @Test
    void aRequestIdMeansNothingForAnotherKey() {
        String same = StorageRig.keyIn(0);
        String other = StorageRig.keyIn(2);
        Dot first = eventOf(ann.done(putting(same, "apples", Optional.empty(), "request 1")));
        StampedWrite second = ann.done(putting(other, "pears", Optional.empty(), "request 1"));
        assertThat(eventOf(second)).isEqualTo(first);
        assertThat(second.repeated()).isFalse();
        assertThat(ann.values(other)).containsExactly("pears");
    }

    private static Dot eventOf(StampedWrite stamped) {
        return stamped.delta().events().getFirst();
    }

    @Test
    void aContextThatNamesEventsWhichWereNeverIssuedIsRefused() {
        ann.put("cart", "apples");
        DotSet future = DotSet.upTo(new Actor(1, 1), 2);
        ann.assertRefuses(
                putting("cart", "pears", Optional.of(future), ""),
                Refusal.Reason.CONTEXT_FROM_NOWHERE,
                "Read the key again");
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    @Test
    void aPutThatWouldAddTooManySiblingsIsRefusedAndARetryOrAMergeIsNot() {
        for (int sibling = 0; sibling < 5; sibling++) {
            ann.done(putting("cart", "v" + sibling, Optional.of(DotSet.EMPTY), "request " + sibling));
        }
        assertThat(ann.done(putting("cart", "v4", Optional.of(DotSet.EMPTY), "request 4"))
                        .repeated())
                .isTrue();
        ann.assertRefuses(
                putting("cart", "one more", Optional.of(DotSet.EMPTY), ""),
                Refusal.Reason.TOO_MANY_SIBLINGS,
                "5 concurrent values");
        ann.done(putting("cart", "merged", Optional.of(ann.row("cart").context()), ""));
        assertThat(ann.values("cart")).containsExactly("merged");
    }

    @Test
    void aRequestWhoseTimeIsOverIsRefused() {
        long over = System.nanoTime() - 1;
        Delta delta = ann.put("cart", "apples");
        Refusal ofMutation =
                ann.refusal(new Requests.Mutate(1, Key.of("cart"), Optional.empty(), Optional.empty(), "", over));
        Refusal ofRead = refusal(ann.storage().call(new Requests.Read(1, Key.of("cart"), over)));
        Refusal ofApply = refusal(ann.storage().call(new Requests.Apply(1, delta, "", over)));
        Refusal ofScan =
                refusal(ann.storage().call(new Requests.Scan(1, Bytes.EMPTY, Bytes.EMPTY, 10, Set.of(), over)));
        assertThat(List.of(ofMutation, ofRead, ofApply, ofScan))
                .extracting(Refusal::reason)
                .containsOnly(Refusal.Reason.EXPIRED);
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    @Test
    void aRequestOfAnOlderLayoutIsRefusedWithTheNewerNumber() {
        Delta delta = ann.put("cart", "apples");
        done(ann.storage().call(new Requests.Assume(ann.assignment(1, 0, 7))));
        Until.isTrue(
                "all replicas know the layout",
                () -> done(ann.storage().call(new Requests.Clocks(Set.of()))).stream()
                        .allMatch(clock -> clock.placement() == 7));
        List<Refusal> refusals = List.of(
                ann.refusal(putting("cart", "pears")),
                refusal(ann.storage().call(reading("cart"))),
                refusal(ann.storage().call(new Requests.Apply(1, delta, "", soon()))),
                refusal(ann.storage().call(scanning(10))),
                refusal(ann.storage().pull(new Requests.Pull(1, 2, List.of()), message -> {
                    throw new AssertionError("nothing is sent");
                })));
        assertThat(refusals).extracting(Refusal::reason).containsOnly(Refusal.Reason.STALE_PLACEMENT);
        assertThat(refusals).extracting(Refusal::placement).containsOnly(7L);
    }

    @Test
    void aPartitionThatIsNotHeldIsRefused() {
        done(ann.storage()
                .call(new Requests.Assume(ann.assignment(
                        "c".repeat(32),
                        "n1",
                        1,
                        1,
                        0,
                        2,
                        StorageRig.held(2, 2, List.of(2, 3)).subList(1, 2)))));
        Requests.Mutate elsewhere =
                new Requests.Mutate(2, Key.of(StorageRig.keyIn(3)), Optional.empty(), Optional.empty(), "", soon());
        ann.assertRefuses(elsewhere, Refusal.Reason.NOT_A_REPLICA);
        assertRefused(
                ann.storage()
                        .call(new Requests.Scan(2, Bytes.EMPTY, Bytes.EMPTY, 1, Set.of(new PartitionId(3)), soon())),
                Refusal.Reason.NOT_A_REPLICA);
    }

    @Test
    void everythingIsRefusedBeforeTheStorageKnowsWhoItIs() {
        try (StorageRig nobody = new StorageRig(folder.resolve("nobody"), 3)) {
            nobody.open();
            nobody.assertRefuses(putting("cart", "apples"), Refusal.Reason.NO_ACTOR);
            assertRefused(nobody.storage().call(reading("cart")), Refusal.Reason.NO_ACTOR);
            assertRefused(nobody.storage().call(new Requests.Clocks(Set.of())), Refusal.Reason.NO_ACTOR);
            assertThat(done(nobody.storage().call(new Requests.Describe())).node())
                    .isEmpty();
        }
    }

    @Test
    void theDescriptionCountsWhatIsThere() {
        for (int key = 0; key < 50; key++) {
            ann.put("key " + key, "v");
        }
        StorageDescription description = done(ann.storage().call(new Requests.Describe()));
        assertThat(description.node()).isEqualTo("n1");
        assertThat(description.boot()).isEqualTo(1);
        assertThat(description.engine()).isEqualTo(System.getProperty("dotkv.engine", "rocksdb"));
        assertThat(description.durability()).isEqualTo("sync");
        assertThat(description.partitions()).isEqualTo(StorageRig.PARTITIONS);
        assertThat(description.logRecordsEstimate()).isEqualTo(50);
        assertThat(description.keysEstimate()).isBetween(40L, 60L);
        assertThat(description.diskBytes()).isPositive();
    }

    @Test
    void theWaitForTheDiskIsInTheCommitSpan() {
        List<String> notes = new CopyOnWriteArrayList<>();
        ann.engine().beforeWrite(() -> notes.add("disk"));
        try (var _ = new NotedSpan(notes).enter()) {
            ann.put("cart", "apples");
        }
        ann.put("not sampled", "pears");

        assertThat(notes)
                .containsSubsequence(
                        "end shard queue",
                        "start shard compute",
                        "end shard compute",
                        "start shard commit",
                        "disk",
                        "end shard commit")
                .containsOnlyOnce("start shard queue");
    }
}
