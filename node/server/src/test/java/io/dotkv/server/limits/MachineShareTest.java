package io.dotkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineShareTest {
    private static final long GIB = 1L << 30;

    @Test
    void automaticMemoryIsThreeQuartersAndNoLessThanTheDefault() {
        assertThat(MachineShare.autoBytes(GIB, 128 * GIB)).isEqualTo(96 * GIB);
        assertThat(MachineShare.autoBytes(GIB, GIB)).isEqualTo(GIB);
    }

    @Test
    void theNoticeNamesWhatANodeUsesLessThanAQuarterOf() {
        assertThat(MachineShare.notice(GIB, 4 * GIB + 4096, 2, 8)).isEmpty();
        assertThat(MachineShare.notice(GIB, 128 * GIB, 32, 32).orElseThrow())
                .contains("1024 of 131072 MiB")
                .doesNotContain("--cores");
        assertThat(MachineShare.notice(GIB, GIB, 2, 32).orElseThrow())
                .contains("2 of 32 processors")
                .doesNotContain("MiB");
    }
}
