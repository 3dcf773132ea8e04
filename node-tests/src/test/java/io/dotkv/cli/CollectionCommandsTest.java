package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.node.SharedNode;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNode.class)
class CollectionCommandsTest extends CommandTest {

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    private String out(String line) {
        return expect(0, line).out();
    }

    @Test
    void aMissingMemberIsToldByTheExitCode() {
        assertThat(out("set add k a b")).isEqualTo("added  2\n");
        assertThat(out("set remove k b c -o raw")).isEqualTo("1\n");
        expect(0, "set contains k a");
        assertThat(expect(1, "set contains k b -o json").out()).contains("\"found\": false");
        assertThat(out("set scan k -o json")).isEqualTo("{\"member\":\"a\"}\n");
        assertThat(expect(6, "list size k -o json").out()).contains("WRONG_KIND");
    }

    @Test
    void aHashTakesPairs() {
        assertThat(expect(2, "hash put k name").err()).contains("has no VALUE");
        out("hash put k name 'a\tb' visits 5");
        assertThat(out("hash increment k visits -2")).isEqualTo("value  3\n");
        assertThat(out("hash get k name -o raw")).isEqualTo("a\tb");
        out("hash remove k visits");
        expect(1, "hash get k visits");
        assertThat(out("hash scan k")).isEqualTo("name  a\\tb\n");
    }

    @Test
    void scoresArePrintedAsTheyAreWritten() {
        assertThat(expect(2, "sorted-set add k 1 a").err()).contains("'a' is no score");
        out("sorted-set add k a -2.5 b 7 c inf");
        assertThat(out("sorted-set increment k b")).isEqualTo("score  8\n");
        assertThat(out("sorted-set rank k a --reverse -o raw")).isEqualTo("2\n");
        assertThat(out("sorted-set scan k --below inf -o raw")).isEqualTo("a\t-2.5\nb\t8\n");
        assertThat(out("sorted-set scan k --reverse --offset 1 --limit 1")).isEqualTo("b  8\n");
        assertThat(out("sorted-set pop k --highest -o json")).isEqualTo("{\"member\":\"c\",\"score\":\"Infinity\"}\n");
        expect(1, "sorted-set score k c");
    }

    @Test
    void aPopIsRepeatedUnderItsRequestId() {
        out("list push k --front c b a");
        String pop = "list pop k --request-id " + UUID.randomUUID();
        assertThat(out(pop) + out(pop) + out(pop + " --retry")).isEqualTo("a\na\na\n");
        assertThat(out("list pop k --back --count 5")).isEqualTo("c\nb\n");
        expect(1, "list pop k");
    }

    @Test
    void aWholeCollectionIsDescribed() {
        out("sorted-set add k a 1");
        expect(2, "collection expire k");
        out("collection expire k --expires-at 2100-01-01T00:00:00Z");
        assertThat(out("collection describe k"))
                .isEqualTo("kind     sorted-set\nsize     1\nexpires  2100-01-01T00:00:00Z\n");
        assertThat(out("collection persist k") + out("collection delete k"))
                .isEqualTo("changed  true\ndeleted  true\n");
        expect(1, "collection describe k");
    }
}
