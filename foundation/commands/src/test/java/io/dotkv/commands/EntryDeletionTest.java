package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** {@code XDELEX} and {@code XACKDEL}. The replies are those of Redis 8.8. */
class EntryDeletionTest {
    private final TestedKey key = new TestedKey();

    @Test
    void theOptionsAreCheckedBeforeTheIds() {
        expect("""
                xdelex ids 2 1-1 bad | -1 -1
                xackdel g ids 1 bad | -1
                xadd 1-1 f v | 1-1
                xackdel g ids 1 1-1 | -1
                xdelex ids 2 1-1 bad | -ERR Invalid stream ID specified as stream command argument
                xdelex ids 0 1-1 | -ERR Number of IDs must be a positive integer
                xdelex ids 2 1-1 | -ERR The `numids` parameter must match the number of arguments
                xdelex ids 1 1-1 2-1 | -ERR syntax error
                xdelex keepref delref ids 1 1-1 | -ERR syntax error
                xdelex ids 2 1-1 1-1 acked | 1 -1
                """);
    }

    @Test
    void eachOptionTreatsTheOtherGroupsInItsWay() {
        for (int id = 1; id <= 7; id++) {
            key.run("xadd", id + "-1", "f", "v");
        }
        key.run(".xgroup-create", "g", "0");
        key.run(".xgroup-create", "h", "0");
        key.run(".xreadgroup", "g", "c", ">", "6");
        key.run(".xreadgroup", "h", "c", ">", "4");
        expect("""
                xdelex acked ids 3 1-1 7-1 9-9 | 2 2 2
                xackdel g acked ids 4 1-1 1-1 5-1 7-1 | 2 -1 2 -1
                xackdel h acked ids 1 1-1 | 1
                xackdel g ids 2 2-1 2-1 | 1 -1
                .xpending h | 3 2-1 4-1 c 3
                xackdel h acked ids 1 2-1 | 1
                xackdel g delref ids 1 3-1 | 1
                .xpending h | 1 4-1 4-1 c 1
                xdel 4-1 | 1
                xdelex acked ids 1 4-1 | 2
                xdelex delref ids 1 4-1 | -1
                .xpending h | 0 nil nil nil
                xdelex ids 2 6-1 6-1 | 1 -1
                .xpending g | 1 6-1 6-1 c 1
                xrange - + | 5-1 f v 7-1 f v
                """);
    }

    private void expect(String lines) {
        lines.lines().map(line -> line.split(" \\| ", 2)).forEach(parts -> {
            String[] words = parts[0].split(" ", -1);
            assertThat(key.text(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length)))
                    .as(parts[0])
                    .isEqualTo(parts[1]);
        });
    }
}
