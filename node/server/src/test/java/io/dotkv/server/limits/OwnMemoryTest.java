package io.dotkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.MemoryUsage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnMemoryTest {
    @ParameterizedTest
    @CsvSource({
        "120, 0, true, false",
        "140, 300, true, true",
        "130, 0, false, false",
        "140, 0, false, true",
        "240, 200, false, false",
        "260, 200, false, true"
    })
    void anIdleHeapIsCollectedOnceItHasGrownAndABusyOneWhenItHasGrownByAQuarter(
            long mib, long collectedMib, boolean isIdle, boolean isCollected) {
        MemoryUsage heap = new MemoryUsage(100 << 20, 0, mib << 20, 400 << 20);

        assertThat(OwnMemory.isWorthCollecting(heap, collectedMib << 20, isIdle))
                .isEqualTo(isCollected);
    }
}
