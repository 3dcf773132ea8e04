package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyCommandsTest extends RealNodeTest {
    KeyCommandsTest() {
        super(1);
    }

    private final String at = "--endpoint=" + cluster.endpoints();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get                            | KEY
            gte k                          | See "dotkv --help".
            get a b --nope                 | there is no option --nope
            read a b                        | 'b' is an extra argument
            get k --endpoint nowhere       | write host:port
            get k --timeout 5              | 5s
            get k --consistency most       | is one of: one, two, quorum, all, local_quorum, each_quorum; not 'most'
            get xyz --raw-key=hex          | KEY "xyz" is not hex
            put '' v                       | KEY has 0 bytes; a key has 1 to 4096
            put k                          | either VALUE, or --file FILE
            put k v --file f               | dotkv put --help
            node @/no/such/options         | the file of options /no/such/options does not exist
            scan --limit -1                | --limit is 0 or more, not -1
            scrub --partition=-1           | --partition and --mib-per-second must not be negative
            dump --page-size=0             | --page-size is 1 to 10000, not 0
            dump --page-size=-5            | --page-size is 1 to 10000, not -5
            dump --page-size=10001         | --page-size is 1 to 10000, not 10001
            load - --in-flight=0           | --in-flight is 1 to 10000, not 0
            load - --from-line=0           | --from-line is at least 1, not 0
            load /no/such/file             | /no/such/file does not exist
            bench --in-flight=0            | --in-flight is 1 to 100000
            bench --key-count=0            | --key-count is 1 to 100000000
            bench --value-size=-1          | --value-size is 0 to 1048576
            bench --workload=delete        | is one of: put, get, mix50, mix95, strict; not 'delete'
            """, quoteCharacter = '`')
    void aWrongCommandLineEndsWithTwoAndIsToldWhatIsWrong(String line, String said) {
        assertThat(expect(2, line).err()).contains(said);
    }

    @Test
    void aKeyHasABoundAndACommandIsNeeded() {
        assertThat(expect(2, "get", "k".repeat(5000)).err()).contains("KEY has 5000 bytes");
        assertThat(Run.of().exitCode()).isEqualTo(2);
        assertThat(Run.of("cluster").exitCode()).isEqualTo(2);
        assertThat(Run.of("user").err()).contains("missing subcommand: create, delete, limit or list");
    }

    private static String contextOf(String key) {
        return SharedNode.stub()
                .get(GetRequest.newBuilder().setKey(key).build())
                .getContext();
    }

    @Test
    void whatWasPutIsThere() {
        assertThat(expect(0, "put cart:42 '3 apples'").out())
                .containsPattern("stored +cart:42\non +n1\n.*\ncontext +\\S+\n");
        Run get = expect(0, "get cart:42");
        assertThat(get.out()).contains("3 apples", contextOf("cart:42"));
        assertThat(get.err()).isEmpty();
    }

    @Test
    void aKeyThatIsNotThereEndsWithOne() {
        assertThat(expect(1, "get nothing").err()).contains("nothing has no value");
    }

    @Test
    void aDeletedKeyIsNotThere() {
        run("put k v");
        assertThat(expect(0, "delete k").out()).contains("deleted", "1 value");
        expect(1, "get k");
    }

    @Test
    void concurrentValuesAreAllShownWithOneContextAndEndWithThree() {
        String context = run("put k old --output=raw").out().strip();
        expect(0, "put k left --context", context);
        expect(0, "put k right --context", context);

        Run get = expect(3, "get k");
        assertThat(get.out()).contains("left", "right", contextOf("k")).doesNotContainPattern("value +old");
        assertThat(get.err()).contains("2 concurrent values", "--context");

        assertThat(run("put k both --context", contextOf("k")).out()).contains("2 values");
        expect(0, "get k");
    }

    @Test
    void anEmptyRequestIdIsRefusedAndNothingIsWritten() {
        assertThat(expect(2, "put unnamed v --request-id ''").err()).contains("--request-id", "it is empty");
        expect(1, "get unnamed");
    }

    @Test
    void anEmptyContextIsRefusedAndReplacesNothing() {
        run("put k careful");
        assertThat(expect(2, "put k careless --context ''").err()).contains("--context", "it is empty");
        assertThat(expect(2, "delete k --context ' '").err()).contains("--context", "it is empty");
        assertThat(run("get k").out()).contains("careful");
    }

    @Test
    void jsonIsTheAnswerOfTheNode() throws Exception {
        run("put k v");
        GetResponse.Builder answer = GetResponse.newBuilder();
        JsonFormat.parser().merge(run("get k --output=json").out(), answer);
        assertThat(answer.getValues(0).getValue()).isEqualTo("v");
        assertThat(answer.getContext()).isEqualTo(contextOf("k"));
    }

    @Test
    void rawOutputIsTheExactBytes() {
        ByteString value = ByteString.copyFrom(new byte[] {0, (byte) 0xff, '\n', '\r', 7});
        assertThat(Run.withInput(value, "put", "k", "-", at).exitCode()).isZero();
        Run get = run("get k -o raw");
        assertThat(get.bytes()).isEqualTo(value);
        assertThat(get.exitCode()).isZero();
    }

    @Test
    void rawOutputOfSeveralValuesIsTheNewest() {
        String context = run("put k old --output=raw").out().strip();
        run("put k left --context", context);
        run("put k right --context", context);
        Run get = run("get k -o raw");
        assertThat(get.out()).isEqualTo("right");
        assertThat(get.exitCode()).isEqualTo(3);
    }

    @Test
    void aValueComesFromAFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("value"), "from a file\n");
        expect(0, "put k --file", file.toString());
        assertThat(run("get k -o raw").out()).isEqualTo("from a file\n");
    }

    @Test
    void aBinaryKeyIsWrittenAsHexOrBase64() {
        expect(0, "put 00ff v --raw-key hex");
        assertThat(run("get AP8= --raw-key=base64 -o raw").out()).isEqualTo("v");
        assertThat(run("get AP8 --raw-key=base64 -o raw").out()).isEqualTo("v");
    }

    @Test
    void aValueThatBeginsWithADashStandsAfterTwoDashes() {
        expect(0, "put -- k -5");
        assertThat(run("get k -o raw").out()).isEqualTo("-5");
    }

    @Test
    void aNodeThatDoesNotAnswerAHealthCheckIsSaidInASentence() {
        Run nobody = Run.of("health", "-e", "localhost:9", "-t", "2s");
        assertThat(nobody.exitCode()).isEqualTo(4);
        assertThat(nobody.err()).isEqualTo("dotkv: nothing listens at localhost:9; is the node running?\n");
        assertThat(Run.of("health", at.replace(",", ""), "--timeout-ms", "2000").err())
                .contains("does not serve this rpc");
        assertThat(Run.of("health", "-e", "nowhere").exitCode()).isEqualTo(2);
    }

    @Test
    void theSameRequestIdIsTheSameWrite() {
        expect(0, "put k v --request-id once");
        String first = run("get k").out();
        expect(0, "put k v --request-id once");
        expect(0, "put k v --request-id once --retry");
        assertThat(expect(6, "put k w --request-id once --retry").err()).contains("Use a new id for each write.");

        assertThat(run("get k").out()).isEqualTo(first);
    }
}
