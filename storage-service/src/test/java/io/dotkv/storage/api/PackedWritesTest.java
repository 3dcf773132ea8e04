package io.dotkv.storage.api;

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
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PackedWritesTest {
    private static final Actor HOME = new Actor(1, 1);
    private static final Key LIST = Key.of("list");
    private static final ElementRows ROWS = new ElementRows(LIST, Kind.LIST);

    private final Key element = ROWS.element(Bytes.utf8("e"));
    private final List<PackedWrites.Write> writes = List.of(
            new PackedWrites.Write(put(LIST, 2).withParts(List.of(put(element, 1))), ""),
            new PackedWrites.Write(put(Key.of("other"), 3).withHistory(put(Key.of("record"), 4)), "named"),
            new PackedWrites.Write(put(LIST, 7).withParts(List.of(put(ROWS.control(), 5), put(element, 6))), ""),
            new PackedWrites.Write(put(Key.of("other"), 8), ""));

    @Test
    void theWritesOfAKeyAreJoinedWithAllTheirEventsUnlessTheyHaveNames() {
        List<PackedWrites.Write> joined = PackedWrites.joining(writes).all();

        assertThat(joined.subList(1, joined.size())).containsExactly(writes.get(1), writes.get(3));
        assertThat(joined.getFirst().delta())
                .isEqualTo(put(LIST, 2, 7).withParts(List.of(put(ROWS.control(), 5), put(element, 1, 6))));
    }

    @Test
    void manyWritesOfAKeyBecomeSeveralDeltasInTheirOrderSoThatAClockGetsFewGaps() {
        List<PackedWrites.Write> many = LongStream.rangeClosed(1, 1_000)
                .mapToObj(counter -> new PackedWrites.Write(put(LIST, counter), ""))
                .toList();

        List<PackedWrites.Write> joined = PackedWrites.joining(many).all();

        assertThat(joined).allMatch(write -> write.delta().events().size() <= 64);
        assertThat(joined.stream().flatMap(write -> write.delta().events().stream()))
                .hasSize(1_000)
                .isSorted();
    }

    @Test
    void whatWasEncodedIsDecodedAndAPartOfItIsRefused() throws MalformedException {
        Bytes encoded = new PackedWrites(writes).encode();

        assertThat(PackedWrites.decode(encoded).all()).isEqualTo(writes);
        assertThatThrownBy(() -> PackedWrites.decode(Bytes.wrap(Arrays.copyOf(encoded.array(), encoded.length() - 1))))
                .isInstanceOf(MalformedException.class);
    }

    /** The last event has the leaf, and replaces all before it. */
    private static Delta put(Key key, long... counters) {
        List<Dot> events = LongStream.of(counters)
                .mapToObj(counter -> new Dot(HOME, counter))
                .toList();
        Leaf leaf = new Leaf(events.getLast(), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.utf8("v"), 0);
        return new Delta(key, List.of(leaf), DotSet.upTo(HOME, leaf.dot().counter()), events);
    }
}
