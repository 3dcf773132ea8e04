package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PackedItemsTest {
    private final PackedItems packed = new PackedItems();

    @Test
    void itemsOfAnyTypeAndSizeComeBackInOrder() {
        List<Reply> items = IntStream.range(0, 1_000)
                .mapToObj(at -> at == 300
                        ? Reply.text("x".repeat(1 << 20))
                        : Reply.array(List.of(Reply.of(at), new Reply.Real(at / 3.0), Reply.NIL)))
                .toList();
        packed.addAll(items);

        assertThat(packed.equals(items)).isTrue();
    }

    @Test
    void shortItemsWeighAboutWhatTheyTakeOnTheWire() {
        IntStream.range(0, 100_000).forEach(_ -> packed.add(Reply.text("user:1234")));

        assertThat(Reply.weightBytes(Reply.array(packed))).isBetween(1_500_000L, 1_700_000L);
    }
}
