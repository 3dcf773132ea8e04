package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.UpdateRequest;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypeCommandsTest extends RealNodeTest {
    TypeCommandsTest() {
        super(1);
    }

    private final String at = "--endpoint=" + cluster.endpoints();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    counter add 5                    | {"counter": {"add": 5}}
                    counter add                      | {"counter": {"add": 1}}
                    counter add -- -3                | {"counter": {"add": -3}}
                    counter reset                    | {"counter": {"reset": true}}
                    set add a b                      | {"set": {"add": ["a", "b"]}}
                    remove-wins-set remove a         | {"removeWinsSet": {"remove": ["a"]}}
                    flag enable                      | {"flag": {"enable": true}}
                    disable-wins-flag disable        | {"disableWinsFlag": {"disable": true}}
                    last-write put v                 | {"lastWrite": {"value": "v"}}
                    map remove f g                   | {"map": {"remove": ["f", "g"]}}
                    set clear --field f              | {"map": {"fields": {"f": {"set": {"clear": true}}}}}
                    register put v --field f --field g | {"map": {"fields": {"f": {"map": {"fields": {"g": {"register": {"value": "v"}}}}}}}}
                    """)
    void whatIsWrittenIsWhatIsSent(String words, String json) throws Exception {
        String id = UUID.randomUUID().toString();
        int dashes = words.indexOf("-- ");
        String command = "update k " + (dashes < 0 ? words : words.substring(0, dashes)) + " " + at + " --request-id="
                + id + " " + (dashes < 0 ? "" : words.substring(dashes));
        Run run = Run.of(command.strip().split(" +"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).contains("updated", "k", "n1");
        UpdateRequest.Builder expected = UpdateRequest.newBuilder();
        JsonFormat.parser().merge(json, expected);
        UpdateRequest sent = cluster.node(1).received(UpdateRequest.class).getFirst();
        assertThat(sent.getRequestId()).isEqualTo(id);
        assertThat(sent.toBuilder()
                        .clearRawKey()
                        .clearRequestId()
                        .clearConsistency()
                        .build())
                .isEqualTo(expected.build());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    counter enable     | a counter takes add and reset, not enable
                    counter add five   | "five" is not a 64-bit integer
                    counter add 1 2    | counter add takes at most one value, not 2 values
                    set add            | set add takes values, not 0 values
                    flag enable now    | flag enable takes nothing, not 1 value
                    map put x          | a map takes remove and clear, not put
                    register put v     | the register of a key is its plain value
                    list add x         | TYPE is one of: counter, set
                    """)
    void whatDoesNotFitIsRefusedWithASentence(String words, String sentence) {
        Run run = Run.of(("update k " + words + " " + at).split(" +"));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(sentence);
    }

    @ParameterizedTest
    @CsvSource({"set, add, an element", "map, remove, a field"})
    void anEmptyNameIsRefusedBeforeAnythingIsSent(String type, String action, String what) {
        assertThat(expect(2, "update k", type, action, "").err()).contains(what + " has 0 bytes; it has 1 to 4096");
    }

    @Test
    void aReadShowsEachValueWithItsTypeAndFields() {
        expect(0, "update cart set add apples pears");
        expect(0, "update cart counter add 7 --field visits");
        assertThat(expect(0, "read cart").out())
                .containsPattern("set +apples")
                .containsPattern("set +pears")
                .containsPattern("visits counter +7")
                .containsPattern("read from +n1");
        assertThat(run("read cart --output=raw").out()).isEqualTo(String.format("apples%npears%n7%n"));
        assertThat(run("read cart --output=json").out()).contains("\"value\": 7");
    }

    @Test
    void aGetOfADataTypeAdvisesAReadThatCanBePasted() {
        expect(0, "update", "page views", "counter", "add");
        assertThat(expect(1, "get", "page views").err()).contains("dotkv read 'page views'");
    }

    @Test
    void aKeyThatHasNothingEndsWithOne() {
        assertThat(expect(1, "read nothing").err()).contains("nothing has nothing");
    }
}
