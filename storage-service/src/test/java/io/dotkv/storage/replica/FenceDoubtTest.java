package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FenceDoubtTest {
    private static final long MINUTE = 60_000_000_000L;

    private final FenceDoubt doubt = new FenceDoubt();

    private boolean isOpenAt(long nanos) {
        doubt.tick(nanos);
        return doubt.isOpen();
    }

    @Test
    void itLastsTwoMinutesForEachLifeOfAReplica() {
        assertThat(isOpenAt(-MINUTE)).isFalse();
        doubt.begin(2, "first");
        assertThat(isOpenAt(0)).isTrue();
        doubt.begin(2, "first");
        assertThat(isOpenAt(2 * MINUTE - 1)).isTrue();
        assertThat(isOpenAt(2 * MINUTE)).isFalse();
        doubt.begin(2, "first");
        assertThat(doubt.isOpen()).isFalse();
        doubt.begin(2, "second");
        assertThat(isOpenAt(9 * MINUTE)).isTrue();
    }

    @Test
    void anotherReplicaProlongsIt() {
        doubt.begin(2, "first");
        doubt.tick(0);
        doubt.begin(3, "other");
        doubt.tick(MINUTE);
        assertThat(isOpenAt(2 * MINUTE)).isTrue();
        assertThat(isOpenAt(3 * MINUTE)).isFalse();
    }
}
