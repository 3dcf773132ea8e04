package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndMarksTest {
    private static final Actor HOME = new Actor(1, 2);
    private static final DotSet CLOCK =
            DotSet.allBelow(HOME).union(DotSet.upTo(HOME, 3)).with(new Dot(HOME, 7));

    @Test
    void theClockOfAMarkKeepsItsFloorsAndGaps() {
        assertThat(EndMarks.clockOf(mark(EndMarks.payloadOf(CLOCK)))).isEqualTo(CLOCK);
    }

    @Test
    void aMalformedClockEndsNothing() {
        assertThat(List.of("00", "00000001000000017fffffff", "0000000100000001000000010000000000000001"))
                .map(hex -> EndMarks.clockOf(mark(Bytes.wrap(HexFormat.of().parseHex(hex)))))
                .containsOnly(DotSet.EMPTY);
    }

    @Test
    void aMarkEndsNoValueThatAPutHasWritten() {
        Leaf put = new Leaf(new Dot(HOME, 1), Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("put"), 500);
        Leaf set = new Leaf(new Dot(HOME, 2), Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("set"), 500);
        Row row = new Row(List.of(put, set.as(ExpiryRole.SETS), mark(EndMarks.payloadOf(CLOCK))), DotSet.EMPTY);

        assertThat(row.liveAt(100).leaves()).containsExactly(put);
    }

    private static Leaf mark(Bytes payload) {
        return new Leaf(new Dot(HOME, 8), EndMarks.PATH, HybridTime.ZERO, payload, 500);
    }
}
