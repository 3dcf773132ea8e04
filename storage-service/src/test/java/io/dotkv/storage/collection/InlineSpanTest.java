package io.dotkv.storage.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.collections.Element;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InlineSpanTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWalkAsksForTheInlineElementsOnlyWhenItReachesThem(boolean isReverse) {
        List<LargeCollection.Found> ascending = Stream.of("a", "c", "e")
                .map(Bytes::utf8)
                .map(name -> new LargeCollection.Found(name, () -> Element.member(name)))
                .toList();
        List<LargeCollection.Found> rows = isReverse ? ascending.reversed() : ascending;
        AtomicInteger merges = new AtomicInteger();

        Iterator<LargeCollection.Found> walk = new InlineSpan(DotSet.EMPTY, 2, Bytes.utf8("b"), Bytes.utf8("d"))
                .walk(rows.iterator(), isReverse, rest -> {
                    merges.incrementAndGet();
                    return rest;
                });

        assertThat(rows).allSatisfy(row -> {
            assertThat(walk.next()).isEqualTo(row);
            assertThat(merges).hasValue(row.equals(rows.getFirst()) ? 0 : 1);
        });
        assertThat(walk).isExhausted();
    }
}
