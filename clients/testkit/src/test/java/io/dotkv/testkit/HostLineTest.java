package io.dotkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostLineTest {
    @Test
    void aLineIsReadAsItWasWritten() {
        for (List<String> words : List.of(List.<String>of(), List.of("", "two\nlines, 100 %"))) {
            HostLine line = new HostLine(7, HostLine.Kind.DONE, words);
            assertThat(HostLine.parse(line.text())).isEqualTo(line);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Listening for transport dt_socket at address: 5005", "[0.004s][info][gc] 100%", ""})
    void whatTheJvmItselfPrintsGoesToTheLog(String text) {
        HostLine line = HostLine.parse(text);

        assertThat(line.kind()).isEqualTo(HostLine.Kind.LOG);
        assertThat(line.words()).endsWith(text);
    }
}
