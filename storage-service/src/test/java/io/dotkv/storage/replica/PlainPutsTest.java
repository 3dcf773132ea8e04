package io.dotkv.storage.replica;

import static io.dotkv.storage.replica.Peer.damageFree;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.expiry.Passed;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The short path of a put, against a twin of the replica that joins every change into its row. */
class PlainPutsTest {
    private static final Step INCREMENT = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(1));

    @Test
    void theShortPathWritesAndAnswersWhatTheJoinDoes() {
        AtomicLong savedReads = new AtomicLong();
        Seeds.run(30, random -> {
            Twins twins = new Twins(random);
            for (int step = 0; step < 250; step++) {
                twins.step();
            }
            savedReads.addAndGet(twins.savedReads);
        });
        assertThat(savedReads.get()).as("puts that took the short path").isGreaterThan(300);
    }

    @Test
    void aPutReadsNoRowThatTheReplicaHasWritten() {
        Peer ann = new Peer(1);
        Peer bob = new Peer(2);
        ann.put("own", "1");
        ann.apply(bob.put("foreign", "1"));
        ann.put("deleted", "1");
        ann.delete("deleted");
        long reads = ann.model().reads();
        assertThat(List.of("own", "foreign", "deleted"))
                .map(key -> ann.mutate(Key.of(key), Bytes.utf8("2"), Optional.empty())
                        .replaced())
                .containsExactly(1, 1, 0);
        assertThat(ann.model().reads()).isEqualTo(reads);
    }

    @Test
    void aPlainWriteFlushesNoOtherPartUnlessOneHasChanged() {
        Peer ann = new Peer(1);
        Peer bob = new Peer(2);
        bob.apply(ann.put("k", "1"));
        WriteId name = WriteId.of("id", Key.of("k"));

        Delta put =
                ann.mutate(Key.of("k"), Bytes.utf8("2"), Optional.empty(), name).delta();
        bob.takes(put, name);

        assertThat(List.of(ann, bob)).noneMatch(peer -> peer.replica.hasFlushedRareParts());

        ann.replica.placed(7);
        ann.put("k", "3");

        assertThat(ann.replica.mustSync()).isTrue();
        assertThat(ann.replica.reading().placement()).isEqualTo(7);

        ann.delete("k");

        assertThat(ann.replica.hasFlushedRareParts()).isFalse();
    }

    @Test
    void aPutOfANodeThatIsFarBehindReadsNoRowEither() {
        Peer ann = new Peer(1);
        Peer bob = new Peer(2);
        bob.apply(ann.put("k", "1"));
        for (int put = 0; put < 100; put++) {
            ann.put("other", "v");
        }
        Delta late = bob.put("k", "2");
        long reads = ann.model().reads();
        assertThat(ann.takes(late, WriteId.of("id", late.key()))).isTrue();
        assertThat(ann.model().reads() - reads).as("of the name").isOne();
        assertThat(ann.values("k")).containsExactly("2");
    }

    @Test
    void aPutReplacesADamagedRowWhoseDotIsKnown() {
        Peer ann = new Peer(1);
        Peer bob = new Peer(2).apply(ann.put("k", "1"));
        bob.apply(ann.damage("k").put("k", "2"));
        assertThat(ann.values("k")).isEqualTo(bob.values("k")).containsExactly("2");
    }

    /** Two replicas that are the same actor, and two others whose writes reach them late, twice or never. */
    private static final class Twins {
        private final RandomSource random;
        private final Peer quick = new Peer(1);
        private final Peer general = new Peer(1);
        private final List<Peer> others = List.of(new Peer(2, 2, 3), new Peer(3));
        private final List<Sent> sent = new ArrayList<>();
        private final List<PullMessage> pulled = new ArrayList<>();
        private final int keys;
        private long millis = 100_000;
        private long savedReads;

        private record Sent(Delta delta, @Nullable WriteId name) {}

        Twins(RandomSource random) {
            this.random = random;
            keys = 1 + random.nextInt(12);
            quick.holdBack(true);
            general.holdBack(true);
        }

        void step() {
            millis += random.nextInt(2_000);
            switch (random.nextInt(20)) {
                case 0 -> update();
                case 1 -> repair();
                case 2 -> pull();
                case 3 -> upkeep();
                case 4, 5, 6, 7, 8, 9 -> writeElsewhere();
                case 10, 11 -> deliver(random.nextInt(Math.max(1, sent.size())));
                default -> replace();
            }
            if (random.nextInt(3) > 0) {
                commit();
            }
        }

        /** Some are too long for a summary. */
        private Key key() {
            int number = random.nextInt(keys);
            return Key.of("k".repeat(number < 9 ? 1 + number % 3 : 217 + number) + number % 4);
        }

        private @Nullable WriteId name(Key key) {
            return WriteId.of(random.nextInt(10) == 0 ? "" : "id" + random.nextInt(100), key);
        }

        private Mutation.Replace<DotSet> write(Peer at, Key key) {
            return new Mutation.Replace<>(
                    Optional.of(Bytes.utf8("v".repeat(random.nextInt(4)))).filter(_ -> random.nextInt(6) > 0),
                    Optional.of(
                                    random.nextInt(2) == 0
                                            ? DotSet.EMPTY
                                            : at.row(key).context())
                            .filter(_ -> random.nextInt(8) == 0),
                    random.nextInt(3) == 0 ? millis + random.nextInt(20_000) : 0,
                    Mutation.Expected.ANYTHING);
        }

        private void replace() {
            Key key = key();
            WriteId name = name(key);
            Mutation.Replace<DotSet> write = write(quick, key);
            HybridTime time = HybridTime.ofMillis(millis);
            List.of(quick, general).forEach(twin -> twin.replica.hotRows().clear());
            savedReads -= general.model().reads() - quick.model().reads();
            StampedWrite made = damageFree(() ->
                    quick.replica.localWrites().replace(quick.actor(), time, key, write, name, Ranking.BY_REPLACED));
            assertThat(made)
                    .isEqualTo(damageFree(() -> general.replica
                            .localWrites()
                            .replaceByJoin(quick.actor(), time, key, write, name, Ranking.BY_REPLACED)));
            savedReads += general.model().reads() - quick.model().reads();
            others.stream().filter(_ -> random.nextInt(4) > 0).forEach(other -> other.takes(made.delta(), name));
        }

        private void update() {
            Key key = key();
            Update update = random.nextInt(3) == 0 ? new Update(List.of(INCREMENT)) : Update.renewal(millis + 5_000);
            assertBothAnswer(twin -> {
                try {
                    return twin.replica
                            .localWrites()
                            .update(
                                    twin.actor(),
                                    HybridTime.ofMillis(millis),
                                    millis,
                                    key,
                                    update,
                                    null,
                                    Ranking.BY_REPLACED);
                } catch (DamagedRowException | ImpossibleChangeException e) {
                    return e.toString();
                }
            });
        }

        private void writeElsewhere() {
            Peer writer = others.get(random.nextInt(2));
            Key key = key();
            WriteId name = name(key);
            Mutation.Replace<DotSet> write = write(writer, key);
            Delta delta = damageFree(() -> writer.replica
                            .localWrites()
                            .replace(
                                    writer.actor(), HybridTime.ofMillis(millis), key, write, name, Ranking.BY_REPLACED))
                    .delta();
            others.forEach(other -> other.takes(delta, name));
            sent.add(new Sent(delta, name));
            if (random.nextInt(5) > 0) {
                deliver(sent.size() - 1);
            }
        }

        private void deliver(int index) {
            if (index < sent.size()) {
                Sent write = sent.get(index);
                assertThat(damageFree(() -> quick.replica.replicatedWrites().apply(write.delta, write.name)))
                        .isEqualTo(damageFree(
                                () -> general.replica.replicatedWrites().applyByJoin(write.delta, write.name)));
            }
        }

        private void repair() {
            Key key = key();
            Row row = others.getFirst().row(key);
            assertBothAnswer(twin -> twin.takes(new Delta(key, row.leaves(), row.context(), List.of()), null));
        }

        /** An answer is taken in pieces, so that puts meet full answers that are under way. */
        private void pull() {
            if (pulled.isEmpty()) {
                pulled.addAll(others.getFirst().answer(quick.asking()));
            }
            for (int left = 1 + random.nextInt(10); left > 0 && !pulled.isEmpty(); left--) {
                PullMessage message = pulled.removeFirst();
                assertBothAnswer(twin -> twin.absorb(message));
            }
        }

        private void upkeep() {
            commit();
            switch (random.nextInt(8)) {
                case 0 -> both(Peer::restart);
                case 1 -> quick.replica.shareMemory(1 << random.nextInt(12));
                case 2 -> both(Peer::settleDuplicates);
                case 3, 4 -> assertBothAnswer(twin -> twin.replica.maintenance().strip(100));
                default ->
                    assertBothAnswer(twin -> twin.replica
                            .expiry()
                            .sweep(twin.actor(), millis, new Passed(millis, 0, Isolation.NONE), 100, _ -> {}));
            }
            both(twin -> twin.replica.maintenance().agreed(Retirements.NONE, twin.actor()));
            both(twin -> twin.replica.maintenance().peers().others(List.of()));
        }

        private void commit() {
            assertBothAnswer(twin -> {
                Engine.Batch batch = new Engine.Batch();
                if (twin.replica.flush(batch)) {
                    twin.engine.write(batch, true);
                    twin.replica.written();
                }
                return List.of(
                        changesOf(batch),
                        batch.freedBytes(),
                        twin.asking(),
                        twin.replica.siblings().conflicts());
            });
        }

        private void both(Consumer<Peer> action) {
            action.accept(quick);
            action.accept(general);
        }

        private void assertBothAnswer(Function<Peer, Object> action) {
            assertThat(action.apply(quick)).isEqualTo(action.apply(general));
        }
    }

    private static List<String> changesOf(Engine.Batch batch) {
        List<String> changes = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        batch.applyTo(new Engine.Changes() {
            @Override
            public void put(byte[] key, byte[] value) {
                changes.add("put " + hex.formatHex(key) + " " + hex.formatHex(value));
            }

            @Override
            public void delete(byte[] key) {
                changes.add("delete " + hex.formatHex(key));
            }

            @Override
            public void deleteRange(byte[] from, byte[] to) {
                changes.add("delete " + hex.formatHex(from) + " to " + hex.formatHex(to));
            }
        });
        return changes;
    }
}
