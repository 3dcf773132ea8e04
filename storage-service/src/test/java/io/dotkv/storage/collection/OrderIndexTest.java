package io.dotkv.storage.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OrderIndexTest {
    @Test
    void manyPopsShareOneCursorIfTheReplicaHasTheMemory() {
        assertThat(cursorsOfThousandPops(48 << 10)).isLessThan(80);
        assertThat(cursorsOfThousandPops(4 << 10)).isGreaterThan(900);
    }

    private static int cursorsOfThousandPops(long limitBytes) {
        Indexed list = new Indexed(limitBytes);
        for (int at = 0; at < 1_000; at++) {
            list.add(orderOf(at, 2));
        }
        list.write();

        for (int at = 0; at < 1_000; at++) {
            list.pop(at % 2 == 0);
        }

        return list.cursors;
    }

    @Test
    void popsFindTheEndsWhateverHasChangedBetweenThem() {
        Seeds.run(Soak.size(30, 3_000), random -> {
            Indexed set = new Indexed(12 << 10 << random.nextInt(3));
            for (int round = 0; round < 100; round++) {
                for (int left = 1 << random.nextInt(6); left > 0; left--) {
                    int number = random.nextInt(100);
                    Bytes order = orderOf(number, number % 37 == 5 ? 70 : 2);
                    if (set.model.contains(order)) {
                        set.remove(order);
                    } else {
                        set.add(order);
                    }
                }
                if (random.nextInt(2) == 0) {
                    set.write();
                }
                for (int left = random.nextInt(16); left > 0 && !set.model.isEmpty(); left--) {
                    set.pop(round % 8 < 4);
                }
            }
        });
    }

    private static Bytes orderOf(int number, int length) {
        return Bytes.wrap(ByteBuffer.allocate(length).putShort((short) number).array());
    }

    /** An index with its engine, and a sorted set that gets the same changes. */
    private static final class Indexed extends ForwardingEngine {
        final TreeSet<Bytes> model = new TreeSet<>();
        final IndexHeader header = new IndexHeader();
        final KnownGaps gaps = new KnownGaps();
        final OrderIndex index = new OrderIndex(new byte[] {7}, Kind.SORTED_SET, header, gaps);
        int cursors;

        Indexed(long limitBytes) {
            super(new HeapEngine());
            gaps.limit(limitBytes);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            cursors++;
            return super.scan(from, to);
        }

        void add(Bytes order) {
            model.add(order);
            header.size++;
            index.add(order, order);
        }

        void remove(Bytes order) {
            model.remove(order);
            header.size--;
            index.remove(order);
        }

        void pop(boolean isReverse) {
            Bytes expected = isReverse ? model.last() : model.first();
            try (Overlay.Walk walk = index.walk(this, Range.ALL, isReverse)) {
                Overlay.Entry end = walk.next();
                index.foundFirst(Range.ALL, isReverse, end);
                assertThat(List.of(index.orderOf(end), end.value())).containsOnly(expected);
            }
            remove(expected);
        }

        void write() {
            Engine.Batch batch = new Engine.Batch();
            index.addTo(batch);
            write(batch, false);
            index.written();
        }
    }
}
