package io.dotkv.storage.hint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.HintPage.Hint;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HintStoreTest {
    private static final long OPEN = 12;

    private final ScriptedEngine engine = new ScriptedEngine(new HeapEngine());
    private final List<Throwable> fatal = new ArrayList<>();
    private final HintStore store = opened(open(engine));

    private HintStore open(Engine on) {
        return new HintStore(on, new EngineHealth(on, fatal::add), 1_000);
    }

    private static HintStore opened(HintStore store) {
        store.next(new Requests.NextHints(OPEN - 1, 0, List.of()));
        return store;
    }

    private static Delta put(int counter) {
        Dot dot = new Dot(new Actor(1, 2), counter);
        return new Delta(
                Key.of("k" + counter),
                List.of(new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(5), Bytes.utf8("v"))),
                DotSet.upTo(dot.actor(), counter),
                List.of(dot));
    }

    private Outcome<Long> keep(long registration, int node, int counter) {
        return store.keep(new Requests.KeepHint(registration, node, put(counter), "id " + counter, 0));
    }

    private static List<String> ids(HintPage page) {
        return page.hints().stream().map(Hint::requestId).toList();
    }

    @Test
    void hintsAreGivenInOrderForEachNodeUntilTheyAreDelivered() {
        assertThat(keep(OPEN, 3, 1)).isEqualTo(Outcome.done(1L));
        assertThat(keep(OPEN, 256, 2)).isEqualTo(Outcome.done(2L));
        assertThat(keep(OPEN, 3, 3)).isEqualTo(Outcome.done(3L));
        HintPage page = store.next(new Requests.NextHints(0, 3, List.of()));
        assertThat(page.hints()).extracting(Hint::delta).containsExactly(put(1), put(3));
        assertThat(page.kept()).isEqualTo(Map.of(3, 2L, 256, 1L));
        long first = page.hints().getFirst().id();
        HintPage rest = store.next(new Requests.NextHints(0, 3, List.of(first, first + 99)));
        assertThat(ids(rest)).containsExactly("id 3");
        assertThat(rest.kept()).isEqualTo(Map.of(3, 1L, 256, 1L));
    }

    @Test
    void aHintKeepsTheRecordOfItsWriteInTheHistory() {
        Delta record = new Delta(Key.of("record"), put(1).leaves(), put(1).context(), List.of());
        store.keep(new Requests.KeepHint(OPEN, 3, put(2).withHistory(record), "id", 0));

        assertThat(store.next(new Requests.NextHints(0, 3, List.of())).hints())
                .extracting(Hint::delta)
                .containsExactly(put(2).withHistory(record));
    }

    @Test
    void nothingIsKeptUnderARegistrationThatIsOver() {
        assertThat(keep(OPEN - 1, 3, 1))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.NOT_A_FALLBACK));
        store.next(new Requests.NextHints(OPEN, 0, List.of()));
        assertThat(keep(OPEN, 3, 1)).isInstanceOf(Outcome.Refused.class);
        assertThat(keep(OPEN + 1, 3, 1)).isEqualTo(Outcome.done(1L));
    }

    @Test
    void fencedActorsGetNoHintsAndOthersStillDo() {
        assertThat(store.fence(new Actor(1, 2))).isZero();
        assertThat(store.fence(new Actor(2, 9))).isZero();
        assertThat(keep(OPEN, 3, 1)).isEqualTo(Outcome.done(1L));

        HintStore other = opened(open(new HeapEngine()));
        assertThat(other.fence(new Actor(1, 3))).isZero();
        assertThat(other.keep(new Requests.KeepHint(OPEN, 3, put(1), "late", 0)))
                .isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void nothingIsFencedWhileHintsAreKept() {
        keep(OPEN, 3, 1);
        assertThat(store.fence(new Actor(1, 3))).isEqualTo(1);
        assertThat(keep(OPEN, 3, 2)).isEqualTo(Outcome.done(2L));
    }

    @Test
    void aNewProcessKeepsNothingBeforeItIsToldAndHasWhatWasKept() {
        keep(OPEN, 3, 1);
        HintStore later = open(engine);
        assertThat(later.keep(new Requests.KeepHint(OPEN, 3, put(2), "id 2", 0)))
                .isInstanceOf(Outcome.Refused.class);
        opened(later);
        later.keep(new Requests.KeepHint(OPEN, 3, put(2), "id 2", 0));
        assertThat(ids(later.next(new Requests.NextHints(0, 3, List.of())))).containsExactly("id 1", "id 2");
        assertThat(later.bytes()).isEqualTo(2 * store.bytes());
    }

    @Test
    void aFailedWriteEndsTheProcessSinceTheHintsCannotBeCountedAnyMore() {
        keep(OPEN, 3, 1);
        long id = store.next(new Requests.NextHints(0, 3, List.of()))
                .hints()
                .getFirst()
                .id();
        engine.beforeWrite(ScriptedEngine.fails("the disk failed"));
        assertThatThrownBy(() -> store.next(new Requests.NextHints(0, 3, List.of(id))))
                .isInstanceOf(EngineException.class);
        assertThat(fatal).hasSize(1);
    }

    @Test
    void aHintThatIsDeliveredTwiceAtOnceIsCountedOnce() throws InterruptedException {
        keep(OPEN, 3, 1);
        keep(OPEN, 3, 2);
        long id = store.next(new Requests.NextHints(0, 3, List.of()))
                .hints()
                .getFirst()
                .id();
        Thread second = new Thread(() -> store.next(new Requests.NextHints(0, 3, List.of(id))));
        engine.beforeWrite(() -> {
            engine.beforeWrite(() -> {});
            second.start();
            while (second.isAlive() && second.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
        });
        store.next(new Requests.NextHints(0, 3, List.of(id)));
        second.join();
        assertThat(store.kept()).isEqualTo(Map.of(3, 1L));
    }

    @Test
    void hintsAreCountedOnceThoughReadingThemFailedAtFirst() {
        keep(OPEN, 3, 1);
        keep(OPEN, 3, 2);
        AtomicInteger reads = new AtomicInteger();
        HintStore later = open(new ForwardingEngine(engine) {
            @Override
            public Cursor scan(byte[] from, byte[] to) {
                Cursor cursor = super.scan(from, to);
                return reads.getAndIncrement() > 0 ? cursor : new FailingCursor(cursor);
            }
        });
        assertThatThrownBy(() -> opened(later)).isInstanceOf(EngineException.class);
        assertThat(opened(later).kept()).isEqualTo(Map.of(3, 2L));
        assertThat(fatal).isEmpty();
    }

    /** Fails after the first entry. */
    private static final class FailingCursor implements Cursor {
        private final Cursor cursor;
        private boolean isRead;

        FailingCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            if (isRead) {
                throw new EngineException("the disk failed");
            }
            isRead = true;
            return cursor.next();
        }

        @Override
        public boolean seek(byte[] key) {
            return cursor.seek(key);
        }

        @Override
        public boolean seekBefore(byte[] key) {
            return cursor.seekBefore(key);
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    @Test
    void thereIsALimit() {
        int kept = 0;
        while (keep(OPEN, 3, kept + 1) instanceof Outcome.Done<Long>) {
            kept++;
        }
        assertThat(kept).isBetween(10, 40);
        assertThat(store.bytes()).isLessThanOrEqualTo(1_000);
        long first = store.next(new Requests.NextHints(0, 3, List.of()))
                .hints()
                .getFirst()
                .id();
        store.next(new Requests.NextHints(0, 3, List.of(first)));
        assertThat(keep(OPEN, 3, 99)).isInstanceOf(Outcome.Done.class);
    }
}
