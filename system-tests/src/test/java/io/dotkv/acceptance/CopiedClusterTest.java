package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.keys.ContentEntry;
import io.dotkv.client.keys.Scan;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Everything that keys may have is dumped from a cluster of three, and loaded into a cluster of one. */
@Tag("acceptance")
@Tag("soak")
final class CopiedClusterTest extends OnSharedCluster {
    private static final ByteString BINARY = ByteString.fromHex("00ff80fe0a09");
    /** The same in the text format. */
    private static final String BYTES = "'\\x00\\xff\\x80\\xfe\\n\\t'";

    private static final Consistency ALL = Consistency.ALL;

    @TempDir
    private static Path folder;

    @Test
    void whatIsDumpedAndLoadedReadsAsBeforeAlsoWhenItIsLoadedTwice() throws IOException {
        plainValues();
        dataTypes();
        mixed();
        Path dump = dump(cluster.node(2));
        Path each = dump(cluster.node(3), "--siblings", "all");
        assertThat(each).as("all is what jsonl has").hasSameBinaryContentAs(dump);
        Map<ByteString, Content> expected = contents(cluster.node(1));
        assertThat(expected).hasSize(19);
        try (RunningCluster single = new RunningCluster(1, RunningNode::start)) {
            RunningNode copy = single.node(1);
            for (Path file : List.of(dump, each)) {
                Calls.command(copy.endpoint(), "load", file.toString());
                assertThat(contents(copy)).isEqualTo(expected);
            }
            assertThat(dump(copy)).hasSameBinaryContentAs(dump);
            assertThat(dump(copy, "--local")).as("the storage by itself, too").hasSameBinaryContentAs(dump);
        }
    }

    @Test
    void aKeyThatIsLargerThanAPageIsReadByItself() throws CallFailed {
        String[] values = IntStream.range(0, 5)
                .mapToObj(number -> ("sibling " + number).repeat(5_000))
                .toArray(String[]::new);
        siblings("paged/large", values);
        siblings("paged/large siblings", values);
        update("key: 'paged/large' counter { add: 42 }");
        siblings("paged/before", "v");
        siblings("paged/next", "v");
        List<ContentEntry<String, String>> whole = scan(64 << 20);
        assertThat(scan(64 << 10)).isEqualTo(whole);
        assertThat(whole.stream().filter(entry -> entry.key().startsWith("paged/large")))
                .hasSize(2)
                .allMatch(entry -> entry.content().register().size() == 5);
    }

    @Test
    void scanAndDeleteSeeAllValuesOfAKeyThatIsLargerThanWhatClientsTakeByDefault() throws IOException {
        siblings(
                "huge",
                IntStream.range(0, 5)
                        .mapToObj(number -> Integer.toString(number).repeat(1 << 20))
                        .toArray(String[]::new));
        String endpoint = cluster.node(3).endpoint();
        assertThat(Calls.command(endpoint, "scan", "--prefix", "huge", "--timeout", "60s"))
                .contains("and 4 concurrent values");
        Calls.command(endpoint, "delete", "--yes", "--prefix", "huge", "--timeout", "60s");
        assertThat(Calls.get(cluster.node(1), "huge", ALL).getPresence()).isEqualTo(Presence.NOT_FOUND);
    }

    private void plainValues() {
        Calls.put(cluster.node(1), "dump/plain", "for <html> & \"quotes\" = 'here' \u2028, é and 😀");
        Calls.put(cluster.node(2), "dump/plain, empty", "");
        put(ByteString.copyFromUtf8("dump/plain, binary"), BINARY);
        put(ByteString.copyFromUtf8("dump/").concat(BINARY), BINARY);
        Calls.put(cluster.node(3), "dump/deleted", "gone", "", ALL);
        cluster.node(1)
                .replication()
                .delete(DeleteRequest.newBuilder()
                        .setKey("dump/deleted")
                        .setConsistency(ALL)
                        .build());
        siblings("dump/siblings", "one", "two", "three");
    }

    private void siblings(String key, String... values) {
        String nothing = Calls.get(cluster.node(1), key, ALL).getContext();
        for (int index = 0; index < values.length; index++) {
            Calls.put(cluster.node(1 + index % 3), key, values[index], nothing, ALL);
        }
    }

    private void put(ByteString key, ByteString value) {
        cluster.node(1)
                .replication()
                .put(PutRequest.newBuilder()
                        .setRawKey(key)
                        .setRawValue(value)
                        .setConsistency(ALL)
                        .build());
    }

    private void dataTypes() {
        update("key: 'dump/counter' counter { add: 7 }");
        update("key: 'dump/counter, negative' counter { add: -9 }");
        update("key: 'dump/counter, largest' counter { add: 9223372036854775807 }");
        update("key: 'dump/counter, zero' counter { add: 5 }");
        update("key: 'dump/counter, zero' counter { add: -5 }");
        update("key: 'dump/set' set { add: '<é> & \"a\"' raw_add: " + BYTES + " }");
        update("key: 'dump/set, remove wins' remove_wins_set { add: '<é> & \"a\"' raw_add: " + BYTES + " }");
        for (int from = 0; from < 600; from += 200) {
            String elements = IntStream.range(from, from + 200)
                    .mapToObj("add: 'element %d' "::formatted)
                    .collect(Collectors.joining());
            update("key: 'dump/set, large' set { " + elements + "}");
        }
        update("key: 'dump/flag' flag { enable: true }");
        update("key: 'dump/flag, off' disable_wins_flag { disable: true }");
        update("key: 'dump/last write' last_write { raw_value: " + BYTES + " }");
        update("key: 'dump/map' map {" + fields(1) + "}");
        update("key: 'dump/map, nested' map {" + fields(2) + "fields { key: '<inside>' value { map {" + fields(3)
                + "}}}}");
    }

    /** A key that has everything at once, and some that have two things. */
    private void mixed() {
        siblings("dump/mixed", "this", "that");
        update("key: 'dump/mixed' counter { add: 3 } set { add: 'element' } remove_wins_set { add: 'other element' }"
                + " flag { enable: true } disable_wins_flag { disable: true } last_write { raw_value: 'written' }"
                + " map {" + fields(4) + "}");
        Calls.put(cluster.node(1), "dump/counter and value", "plain", "", ALL);
        update("key: 'dump/counter and value' counter { add: 1 }");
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

    private void update(String update) {
        Calls.update(cluster.node(1), update + " consistency: ALL");
    }

    /** Dumps; the file. */
    private static Path dump(RunningNode node, String... options) throws IOException {
        String[] words = Stream.concat(Stream.of("dump", "--prefix", "dump/"), Stream.of(options))
                .toArray(String[]::new);
        return Files.writeString(Files.createTempFile(folder, "dump", ".jsonl"), Calls.command(node.endpoint(), words));
    }

    /** What reads show of every key that a scan finds. */
    private static Map<ByteString, Content> contents(RunningNode node) {
        Map<ByteString, Content> contents = new LinkedHashMap<>();
        var page = node.replication()
                .scan(ScanRequest.newBuilder()
                        .setPrefix("dump/")
                        .setForm(Form.RAW)
                        .build());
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

    private List<ContentEntry<String, String>> scan(int maxPageBytes) {
        try (DotKv db = DotKv.connect(cluster.node(2).endpoint())) {
            return db.keys()
                    .withConsistency(io.dotkv.client.call.Consistency.ALL)
                    .scanContents(Scan.prefix("paged/").withPageSize(100).withMaxPageBytes(maxPageBytes))
                    .toList();
        }
    }
}
