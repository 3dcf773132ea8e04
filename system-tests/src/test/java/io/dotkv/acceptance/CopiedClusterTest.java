package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.cli.transfer.ClusterScan;
import io.dotkv.cli.transfer.DumpEntry;
import io.dotkv.client.CallFailed;
import io.dotkv.client.Channels;
import io.dotkv.client.Client;
import io.dotkv.client.Credentials;
import io.dotkv.client.Endpoint;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ScanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Everything that keys may have is dumped from a cluster of three, and loaded into a cluster of one. */
@Tag("acceptance")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CopiedClusterTest {
    private static final ByteString BINARY = ByteString.fromHex("00ff80fe0a09");
    /** The same in the text format. */
    private static final String BYTES = "'\\x00\\xff\\x80\\xfe\\n\\t'";

    private static final Consistency ALL = Consistency.ALL;

    @TempDir
    private static Path folder;

    @AutoClose
    private static final RunningCluster original = new RunningCluster();

    @AutoClose
    private static final RunningCluster single = new RunningCluster(1, RunningNode::start);

    private static final RunningNode copy = single.node(1);

    @Test
    @Order(1)
    void whatIsDumpedAndLoadedReadsAsBeforeAlsoWhenItIsLoadedTwice() throws IOException {
        plainValues();
        dataTypes();
        mixed();
        Path dump = dump(original.node(2));
        Path each = dump(original.node(3), "--siblings", "all");
        assertThat(each).as("all is what jsonl has").hasSameBinaryContentAs(dump);
        Map<ByteString, Content> expected = contents(original.node(1));
        assertThat(expected).hasSize(19);
        for (Path file : List.of(dump, each)) {
            Calls.command(copy.endpoint(), "load", file.toString());
            assertThat(contents(copy)).isEqualTo(expected);
        }
        assertThat(dump(copy)).hasSameBinaryContentAs(dump);
        assertThat(dump(copy, "--local")).as("the storage by itself, too").hasSameBinaryContentAs(dump);
    }

    @Test
    @Order(2)
    void aKeyThatIsLargerThanAPageIsReadByItself() throws CallFailed {
        String[] values = IntStream.range(0, 5)
                .mapToObj(number -> ("sibling " + number).repeat(5_000))
                .toArray(String[]::new);
        siblings("large", values);
        siblings("large siblings", values);
        update("key: 'large' counter { add: 42 }");
        List<DumpEntry> whole = scan(Channels.MAX_ANSWER_BYTES);
        assertThat(scan(64 << 10)).isEqualTo(whole);
        assertThat(whole.stream().filter(entry -> entry.key().toStringUtf8().startsWith("large")))
                .hasSize(2)
                .allMatch(entry -> entry.plainValues().size() == 5);
    }

    @Test
    @Order(3)
    void scanAndDeleteSeeAllValuesOfAKeyThatIsLargerThanWhatClientsTakeByDefault() throws IOException {
        siblings(
                "huge",
                IntStream.range(0, 5)
                        .mapToObj(number -> Integer.toString(number).repeat(1 << 20))
                        .toArray(String[]::new));
        String endpoint = original.node(3).endpoint();
        assertThat(Calls.command(endpoint, "scan", "--prefix", "huge")).contains("and 4 concurrent values");
        Calls.command(endpoint, "delete", "--yes", "--prefix", "huge");
        assertThat(Calls.get(original.node(1), "huge", ALL).getPresence()).isEqualTo(Presence.NOT_FOUND);
    }

    private static void plainValues() {
        Calls.put(original.node(1), "plain", "for <html> & \"quotes\" = 'here' \u2028, é and 😀");
        Calls.put(original.node(2), "plain, empty", "");
        put(ByteString.copyFromUtf8("plain, binary"), BINARY);
        put(BINARY, BINARY);
        Calls.put(original.node(3), "deleted", "gone", "", ALL);
        original.node(1)
                .replication()
                .delete(DeleteRequest.newBuilder()
                        .setKey("deleted")
                        .setConsistency(ALL)
                        .build());
        siblings("siblings", "one", "two", "three");
    }

    private static void siblings(String key, String... values) {
        String nothing = Calls.get(original.node(1), key, ALL).getContext();
        for (int index = 0; index < values.length; index++) {
            Calls.put(original.node(1 + index % 3), key, values[index], nothing, ALL);
        }
    }

    private static void put(ByteString key, ByteString value) {
        original.node(1)
                .replication()
                .put(PutRequest.newBuilder()
                        .setRawKey(key)
                        .setRawValue(value)
                        .setConsistency(ALL)
                        .build());
    }

    private static void dataTypes() {
        update("key: 'counter' counter { add: 7 }");
        update("key: 'counter, negative' counter { add: -9 }");
        update("key: 'counter, largest' counter { add: 9223372036854775807 }");
        update("key: 'counter, zero' counter { add: 5 }");
        update("key: 'counter, zero' counter { add: -5 }");
        update("key: 'set' set { add: '<é> & \"a\"' raw_add: " + BYTES + " }");
        update("key: 'set, remove wins' remove_wins_set { add: '<é> & \"a\"' raw_add: " + BYTES + " }");
        for (int from = 0; from < 600; from += 200) {
            String elements = IntStream.range(from, from + 200)
                    .mapToObj("add: 'element %d' "::formatted)
                    .collect(Collectors.joining());
            update("key: 'set, large' set { " + elements + "}");
        }
        update("key: 'flag' flag { enable: true }");
        update("key: 'flag, off' disable_wins_flag { disable: true }");
        update("key: 'last write' last_write { raw_value: " + BYTES + " }");
        update("key: 'map' map {" + fields(1) + "}");
        update("key: 'map, nested' map {" + fields(2) + "fields { key: '<inside>' value { map {" + fields(3) + "}}}}");
    }

    /** A key that has everything at once, and some that have two things. */
    private static void mixed() {
        siblings("mixed", "this", "that");
        update("key: 'mixed' counter { add: 3 } set { add: 'element' } remove_wins_set { add: 'other element' }"
                + " flag { enable: true } disable_wins_flag { disable: true } last_write { raw_value: 'written' }"
                + " map {" + fields(4) + "}");
        Calls.put(original.node(1), "counter and value", "plain", "", ALL);
        update("key: 'counter and value' counter { add: 1 }");
    }

    /** The fields of a map: one with every type, and one with registers side by side. */
    private static String fields(int number) {
        return " fields { key: 'all types' value { counter { add: " + number + " } set { add: 'element " + number
                + "' } remove_wins_set { raw_add: " + BYTES + " } flag { enable: true }"
                + " disable_wins_flag { disable: true } register { raw_value: " + BYTES + " }"
                + " last_write { raw_value: 'last' } } }"
                + " fields { key: 'side by side' value {"
                + " register { siblings { value: 'newer' } siblings { value: 'older' } } } } ";
    }

    private static void update(String update) {
        Calls.update(original.node(1), update + " consistency: ALL");
    }

    /** Dumps; the file. */
    private static Path dump(RunningNode node, String... options) throws IOException {
        String[] words = Stream.concat(Stream.of("dump"), Stream.of(options)).toArray(String[]::new);
        return Files.writeString(Files.createTempFile(folder, "dump", ".jsonl"), Calls.command(node.endpoint(), words));
    }

    /** What reads show of every key that a scan finds. */
    private static Map<ByteString, Content> contents(RunningNode node) {
        Map<ByteString, Content> contents = new LinkedHashMap<>();
        var page = node.replication()
                .scan(ScanRequest.newBuilder().setForm(Form.RAW).build());
        page.getEntriesList()
                .forEach(entry -> contents.put(
                        entry.getRawKey(),
                        node.replication()
                                .read(ReadRequest.newBuilder()
                                        .setRawKey(entry.getRawKey())
                                        .setConsistency(ALL)
                                        .build())
                                .getContent()));
        return contents;
    }

    private static List<DumpEntry> scan(int maxPageBytes) throws CallFailed {
        List<DumpEntry> entries = new ArrayList<>();
        Endpoint endpoint = Endpoint.parse(original.node(2).endpoint());
        try (Client client = new Client(List.of(endpoint), Duration.ofSeconds(10), Credentials.NONE)) {
            ClusterScan scan = new ClusterScan(client, ALL, ByteString.EMPTY, 100, maxPageBytes);
            while (scan.hasNext()) {
                entries.addAll(scan.nextPage());
            }
        }
        return entries;
    }
}
