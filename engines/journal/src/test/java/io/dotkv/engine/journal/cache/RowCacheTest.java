package io.dotkv.engine.journal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.journal.table.KeyHash;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RowCacheTest extends EngineContract {
    private final HeapEngine stored = new HeapEngine();
    private final Behind behind = new Behind();

    @AutoClose
    private final RowCache cache = new RowCache(behind, 1200 << 10, new KeyHash(1));

    private final class Behind extends ForwardingEngine {
        int reads;
        Runnable afterRead = () -> {};
        Runnable beforeShowing = () -> {};

        Behind() {
            super(stored);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            reads++;
            byte[] value = super.get(key);
            afterRead.run();
            return value;
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return get(key);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            Batch collected = new Batch();
            batch.applyTo(collected);
            beforeShowing.run();
            super.write(collected, sync);
        }
    }

    @Override
    protected Engine open() {
        return cache;
    }

    private static byte[] row(int number) {
        return new byte[] {0, (byte) (number % 2), 1, (byte) (number >> 8), (byte) number};
    }

    private void put(int number, byte[] value) {
        cache.write(Engine.Batch.sorted(changes -> changes.put(row(number), value)), true);
    }

    @Test
    void rowsThatWereReadOrWrittenAreNotReadAgain() {
        write(stored, batch -> batch.put(row(1), value("read")));
        put(2, value("written"));
        for (int round = 0; round < 3; round++) {
            assertThat(cache.get(row(1))).isEqualTo(value("read"));
            assertThat(cache.get(row(2))).isEqualTo(value("written"));
        }
        assertThat(behind.reads).isOne();
    }

    @Test
    void anAbsenceIsKeptUntilTheRowIsWritten() {
        put(2, value("deleted"));
        write(cache, batch -> batch.delete(row(2)));
        for (int round = 0; round < 3; round++) {
            assertThat(cache.getCached(row(1))).isNull();
            assertThat(cache.getCached(row(2))).isNull();
        }
        assertThat(behind.reads).isOne();

        put(1, value("new"));
        put(2, new byte[0]);
        assertThat(cache.get(row(1))).isEqualTo(value("new"));
        assertThat(cache.get(row(2))).isEmpty();
    }

    @Test
    void anAbsenceThatAWriteOvertakesIsNotKept() {
        behind.afterRead = () -> put(1, value("new"));
        assertThat(cache.getCached(row(1))).isNull();
        behind.afterRead = () -> {};
        assertThat(cache.getCached(row(1))).isEqualTo(value("new"));
    }

    @Test
    void aRowInUseStaysWhileOthersPassThrough() {
        put(0, new byte[1000]);
        for (int number = 1; number < 3_000; number++) {
            put(number, new byte[1000]);
            assertThat(cache.get(row(0))).hasSize(1000);
        }
        assertThat(behind.reads).isZero();
        assertThat(cache.get(row(1))).hasSize(1000);
        assertThat(behind.reads).isOne();
    }

    @Test
    void aReadThatAWriteOvertakesLeavesNothing() {
        write(stored, batch -> batch.put(row(1), value("old")));
        behind.afterRead = () -> write(cache, batch -> batch.delete(row(1)));
        assertThat(cache.get(row(1))).isEqualTo(value("old"));
        assertThat(cache.get(row(1))).isNull();
    }

    @Test
    void aWriteIsNotSeenBeforeItIsDoneNorAfterItHasFailed() {
        put(1, value("old"));
        behind.beforeShowing = () -> assertThat(cache.get(row(1))).isEqualTo(value("old"));
        put(1, value("new"));
        assertThat(cache.get(row(1))).isEqualTo(value("new"));

        behind.beforeShowing = () -> {
            throw new EngineException("no space left");
        };
        assertThatThrownBy(() -> put(1, value("bad"))).hasMessage("no space left");
        assertThat(cache.get(row(1))).isEqualTo(value("new"));
    }

    @Test
    void afterAnyChangesItAnswersAsTheEngineBehind() {
        Seeds.run(Soak.size(2_000, 1_000_000), random -> {
            byte[] value = new byte[random.nextInt(random.nextInt(4) == 0 ? 80_000 : 40)];
            Arrays.fill(value, (byte) random.nextInt(256));
            int number = random.nextInt(60);
            switch (random.nextInt(40)) {
                case 0 -> write(cache, batch -> batch.deleteRange(row(number), row(number + 10)));
                case 1, 2, 3, 4 -> write(cache, batch -> batch.delete(row(number)));
                case 5, 6, 7, 8 -> cache.preload(row(number));
                default -> put(number, value);
            }
            byte[] probe = row(random.nextInt(60));
            byte[] found = random.nextInt(2) == 0 ? cache.get(probe) : cache.getCached(probe);
            assertThat(Arrays.equals(found, stored.get(probe))).isTrue();
        });
    }

    /** A value is one number, repeated. Some are overwritten in place, and some make the ring turn. */
    @Test
    void aReaderSeesNoTornOrOlderValueBesideAWriter() {
        put(1, new byte[4000]);
        Runnable count = () -> {
            for (int round = 1; round < Soak.size(20_000, 5_000_000); round++) {
                ByteBuffer value = ByteBuffer.allocate(round % 4 == 0 ? 8000 : 4000);
                while (value.hasRemaining()) {
                    value.putInt(round);
                }
                put(1, value.array());
            }
        };
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                count, work -> Thread.ofPlatform().daemon().start(work));
        for (int seen = 0; !writer.isDone(); ) {
            ByteBuffer value = ByteBuffer.wrap(Objects.requireNonNull(cache.get(row(1))));
            assertThat(value.getInt(0)).isGreaterThanOrEqualTo(seen).isEqualTo(value.getInt(value.limit() - 4));
            seen = value.getInt(0);
        }
        writer.join();
    }

    @Test
    void aResizedCacheBeginsEmptyAndFillsAgain() {
        put(1, value("old"));
        cache.resize(600 << 10);
        put(2, value("new"));
        for (int round = 0; round < 3; round++) {
            assertThat(cache.get(row(1))).isEqualTo(value("old"));
            assertThat(cache.get(row(2))).isEqualTo(value("new"));
        }
        assertThat(behind.reads).isOne();
    }

    @Test
    void aPreloadedRowOrAbsenceIsReadOnce() {
        write(stored, batch -> batch.put(row(1), value("read")));
        for (int round = 0; round < 2; round++) {
            cache.preload(row(1));
            cache.preload(row(2));
        }

        assertThat(cache.get(row(1))).isEqualTo(value("read"));
        assertThat(cache.get(row(2))).isNull();
        assertThat(behind.reads).isEqualTo(2);
    }

    @Test
    void aPreloadThatAWriteOvertakesLeavesNothing() {
        behind.afterRead = () -> put(1, value("new"));
        cache.preload(row(1));

        assertThat(cache.get(row(1))).isEqualTo(value("new"));
    }

    @Test
    void nothingIsPreloadedDuringAWrite() {
        behind.beforeShowing = () -> cache.preload(row(2));
        put(1, value("new"));

        assertThat(behind.reads).isZero();
    }

    @Test
    void onlyGetsThatMissASmallRowEarnPreloads() {
        put(1, value("cached"));
        put(2, new byte[100_000]);
        assertThat(cache.get(row(1))).isNotNull();
        assertThat(cache.get(row(2))).isNotNull();
        cache.preload(row(3));
        assertThat(cache.grantsPreloads(16)).isFalse();

        assertThat(cache.get(row(4))).isNull();
        assertThat(cache.grantsPreloads(16)).isTrue();
        assertThat(cache.grantsPreloads(16)).isFalse();
    }
}
