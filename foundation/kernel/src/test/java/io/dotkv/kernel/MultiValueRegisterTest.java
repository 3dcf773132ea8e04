package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Single puts and deletes; {@code types.TypesTest} holds the register against its definition. */
class MultiValueRegisterTest {
    private static final Key KEY = Key.of("cart");
    private static final Dot FIRST = new Dot(new Actor(1, 1), 1);
    private static final Dot SECOND = new Dot(new Actor(2, 1), 1);
    private static final HybridTime TIME = HybridTime.ofMillis(1);
    private static final Bytes VALUE = Bytes.utf8("3 apples");

    @Test
    void aPutBringsItsValueUnderItsDotAndIsItsOwnEvent() {
        Delta delta = MultiValueRegister.replaceCovered(KEY, FIRST, TIME, VALUE, new VersionVector(DotSet.of(SECOND)));
        assertThat(delta.leaves()).containsExactly(new Leaf(FIRST, Bytes.EMPTY, TIME, VALUE));
        assertThat(delta.context()).isEqualTo(DotSet.of(List.of(FIRST, SECOND)));
        assertThat(delta.events()).containsExactly(FIRST);
    }

    @Test
    void aDeletionTakesADotToo() {
        Delta delta = MultiValueRegister.replaceCovered(KEY, FIRST, TIME, null, VersionVector.NONE);
        assertThat(delta.leaves()).isEmpty();
        assertThat(delta.context()).isEqualTo(DotSet.of(FIRST));
        assertThat(delta.events()).containsExactly(FIRST);
    }

    @Test
    void aPutOfNoBytesIsAValueAndNotADeletion() {
        assertThat(MultiValueRegister.replaceCovered(KEY, FIRST, TIME, Bytes.EMPTY, VersionVector.NONE)
                        .leaves())
                .hasSize(1);
    }

    @Test
    void replacingWhatWasSeenCoversLeavesAndWhatDied() {
        Dot dead = new Dot(new Actor(3, 1), 7);
        Row row = new Row(List.of(new Leaf(SECOND, Bytes.EMPTY, TIME, VALUE)), DotSet.of(dead));
        assertThat(MultiValueRegister.replaceSeen(KEY, FIRST, TIME, VALUE, row).context())
                .isEqualTo(DotSet.of(List.of(FIRST, SECOND, dead)));
    }
}
