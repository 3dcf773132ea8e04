package io.dotkv.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertThat(DisplayText.bar(30, 0, 90)).isEqualTo("[" + " ".repeat(30) + "] ");
        assertThat(DisplayText.bar(30, 30, 90)).isEqualTo("[" + "#".repeat(10) + " ".repeat(20) + "] ");
        assertThat(DisplayText.bar(30, 95, 90)).isEqualTo("[" + "#".repeat(30) + "] ");
        assertThat(DisplayText.bar(30, 5, 0)).isEmpty();
    }
}
