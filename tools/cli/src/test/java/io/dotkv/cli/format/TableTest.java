package io.dotkv.cli.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.transfer.ProgressLine;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void theLinesOfACellStandBelowEachOther() {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        new Table()
                .row("key", "list")
                .row("value", "apples\npears")
                .printTo(new PrintStream(shown, true, StandardCharsets.UTF_8));
        assertThat(shown.toString(StandardCharsets.UTF_8).lines())
                .containsExactly("key    list", "value  apples", "       pears");
    }

    @Test
    void theBarIsFilledInProportion() {
        assertThat(ProgressLine.bar(0, 90)).isEqualTo("[" + " ".repeat(30) + "] ");
        assertThat(ProgressLine.bar(30, 90)).isEqualTo("[" + "#".repeat(10) + " ".repeat(20) + "] ");
        assertThat(ProgressLine.bar(95, 90)).isEqualTo("[" + "#".repeat(30) + "] ");
        assertThat(ProgressLine.bar(5, 0)).isEmpty();
    }
}
