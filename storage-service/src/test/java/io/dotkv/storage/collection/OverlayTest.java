package io.dotkv.storage.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingCursor;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OverlayTest {

    private static final byte[] FIRST = {7};
    private static final byte[] END = {8};

    @Test
    void walksShowWhatASortedSetHasWhateverGapsAreKnownOrForgotten() {
        Seeds.run(Soak.size(30, 3_000), random -> {
            Engine engine = new CostlyEngine(random.fork());
            KnownGaps gaps = new KnownGaps();
            gaps.limit(1L << (7 + random.nextInt(10)));
            TreeSet<Bytes> model = new TreeSet<>();
            Overlay overlay = new Overlay(gaps);
            for (int step = 0; step < 2_000; step++) {
                Bytes key = anyKey(random);
                int choice = random.nextInt(200);
                if (choice == 0) {
                    overlay.wipe();
                    model.clear();
                } else if (choice < 50) {
                    overlay.put(key.array(), key.array());
                    model.add(key);
                } else if (choice < 110) {
                    overlay.delete(key.array());
                    model.remove(key);
                } else if (choice < 130) {
                    Engine.Batch batch = new Engine.Batch();
                    overlay.addTo(batch, FIRST, END);
                    engine.write(batch, false);
                    overlay.written();
                } else {
                    compareWalk(overlay, engine, model, random);
                }
            }
        });
    }

    private static void compareWalk(Overlay overlay, Engine engine, NavigableSet<Bytes> model, RandomSource random) {
        Bytes from = random.nextInt(2) == 0 ? Bytes.wrap(FIRST) : anyKey(random);
        Bytes to = random.nextInt(2) == 0 ? Bytes.wrap(END) : anyKey(random);
        boolean isReverse = random.nextInt(2) == 0;
        int most = 1 << random.nextInt(8);
        NavigableSet<Bytes> within = from.compareTo(to) < 0 ? model.subSet(from, true, to, false) : new TreeSet<>();
        try (Overlay.Walk walk = overlay.walk(engine, from.array(), to.array(), isReverse)) {
            List<Overlay.Entry> found = Lists.newArrayList(Iterators.limit(walk, most));

            assertThat(found.stream().map(Overlay.Entry::key).toList())
                    .isEqualTo(found.stream().map(Overlay.Entry::value).toList())
                    .isEqualTo((isReverse ? within.descendingSet() : within)
                            .stream().limit(most).toList());
        }
    }

    /** Its cursors say at random that they have passed many deleted keys. */
    private static final class CostlyEngine extends ForwardingEngine {

        private final RandomSource random;

        CostlyEngine(RandomSource random) {
            super(new HeapEngine());
            this.random = random;
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return new ForwardingCursor(super.scan(from, to)) {
                @Override
                public long passed() {
                    return random.nextInt(2 * KnownGaps.MANY_PASSED);
                }
            };
        }
    }

    /** Many of them are direct neighbours, which differ by a last zero. */
    private static Bytes anyKey(RandomSource random) {
        byte[] key = new byte[1 + random.nextInt(5)];
        key[0] = FIRST[0];
        for (int index = 1; index < key.length; index++) {
            key[index] = (byte) (random.nextInt(3) - 1);
        }
        return Bytes.wrap(key);
    }
}
