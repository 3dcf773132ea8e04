package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.dotkv.cli.Fault;
import io.dotkv.cli.RealNodeTest;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.replication.v1.PutRequest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoadAndDumpTest extends RealNodeTest {
    private final String all = "--endpoint=" + cluster.endpoints();

    @TempDir
    private Path folder = Path.of("");

    private Path file(String content) throws Exception {
        return Files.writeString(folder.resolve("input"), content);
    }

    /** Loads these lines, which must end with this exit code. */
    private Run load(int exitCode, String lines, String... options) throws Exception {
        return expect(exitCode, "load " + file(lines), options);
    }

    private void assertDumped(String lines) {
        assertThat(run("dump --format=tsv").out()).isEqualTo(lines);
    }

    private void assertLoadedAgain(Run dump) {
        Run load = Run.withInput(dump.bytes(), "load", "-", all);

        assertThat(load.exitCode()).as(load.err()).isZero();
        assertThat(run("dump").bytes()).isEqualTo(dump.bytes());
    }

    private static String words(int count) {
        return IntStream.range(0, count)
                .mapToObj("word-%05d\tvalue of %<d\n"::formatted)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "unary"})
    void aFileComesBackLineForLine(String path) throws Exception {
        String words = words(1_100);
        assertThat(load(0, words, "--path", path).out()).contains("1,100");
        assertThat(expect(0, "dump --format=tsv --page-size=300").out()).isEqualTo(words);
    }

    @Test
    void theOwnStorageOfOneNodeIsDumpedWithoutAskingOthers() throws Exception {
        String words = words(345);
        run("load", file(words).toString());
        cluster.node(1).failWith(Fault.UNAVAILABLE);
        assertThat(run(
                                "dump --local --format=tsv --page-size=100 --endpoint",
                                cluster.node(1).endpoint())
                        .out())
                .isEqualTo(words);
        expect(2, "dump --local");
    }

    @Test
    void everyPairOfBytesSurvivesJsonLines() throws Exception {
        SplittableRandom random = new SplittableRandom(7);
        for (int index = 0; index < 300; index++) {
            byte[] key = new byte[1 + random.nextInt(12)];
            byte[] value = new byte[random.nextInt(40)];
            random.nextBytes(key);
            random.nextBytes(value);
            if (index % 3 == 0) {
                key = ("a\tb\n\"\\\u0000é😀" + index).getBytes(StandardCharsets.UTF_8);
            }
            var _ = SharedNode.stub()
                    .put(PutRequest.newBuilder()
                            .setRawKey(ByteString.copyFrom(key))
                            .setRawValue(ByteString.copyFrom(value))
                            .build());
        }
        Run dump = expect(0, "dump");
        assertThat(dump.out().lines()).hasSize(SharedNode.keys().size());
        expect(0, "delete --prefix= --yes");
        assertLoadedAgain(dump);
    }

    @Test
    void nothingIsEscapedForHtmlInADump() {
        run("put", "<a> & 'b'", "x = \"y\"");
        assertThat(run("dump").out()).isEqualTo("{\"key\":\"<a> & 'b'\",\"value\":\"x = \\\"y\\\"\"}\n");
    }

    @Test
    void linesAreTakenByteForByte() throws Exception {
        String lines = "\\t\t\\n\nk\r\tvalue\r\twith tabs\nkey\t\n{\"key\":1}\t x \n";
        load(0, lines);
        assertThat(new TreeSet<>(Arrays.asList(run("dump --format=tsv").out().split("\n", -1))))
                .isEqualTo(new TreeSet<>(Arrays.asList(lines.split("\n", -1))));
    }

    @Test
    void theLastLineNeedsNoLineFeed() throws Exception {
        load(0, "a\t1\nb\t2");
        assertDumped("a\t1\nb\t2\n");
    }

    @Test
    void whatALineCannotHoldIsLeftOutAndReported() {
        run("put", "a\tb", "v");
        run("put c", "line\nbreak");
        run("put d fine");
        run("put e", "ends with \r");
        run("put", "\ufeffkey", "begins like a mark");
        Run dump = expect(6, "dump --format=tsv");
        assertThat(dump.out()).isEqualTo("d\tfine\n");
        assertThat(dump.err()).contains("a\tb was skipped", "c was skipped", "4 entries skipped", "jsonl");
    }

    @Test
    void badLinesAreRefusedByNumberAndTheOthersLoaded() throws Exception {
        Run load = load(6, "a\t1\nno tab\nb\t2\n\n\tno key\n");
        assertThat(load.err()).contains("line 2 was not loaded: it has no tab", "line 5", "its key is empty");
        assertThat(load.out()).containsPattern("loaded +2").containsPattern("bad lines +2");
    }

    @Test
    void badJsonLinesAreRefusedByNumber() throws Exception {
        String lines = "{\"key\":\"a\",\"value\":\"1\"}\nnot json\n{\"key\":\"b\"}\n{\"value\":\"x\"}\n"
                + "{\"key\":\"c\",\"value\":\"1\",\"context\":\"x\"}\n{\"key\":\"d\",\"rawKey\":\"AA==\",\"value\":\"1\"}\n"
                + "{\"key\":\"\\ud800\",\"value\":\"half\"}\n{\"key\":\"e\",\"unknown\":1}\n";
        Run load = load(6, lines, "--format=jsonl", "-o", "json");
        assertThat(load.out()).contains("\"loaded\":1,\"failed\":7,\"badLines\":7");
        assertThat(load.err())
                .contains(
                        "line 2 was not loaded: it is not JSON",
                        "line 3 was not loaded: it has no value",
                        "line 4 was not loaded: it has no key",
                        "line 5 was not loaded: it has \"context\"; only key",
                        "line 6 was not loaded: it has its key twice",
                        "line 7 was not loaded: its text has half",
                        "line 8 was not loaded: it has \"unknown\"")
                .doesNotContain("dotkv.replication", "Exception");
    }

    @Test
    void whatIsNearlyAJsonEntryIsRefusedInWords() throws Exception {
        String lines = "{\"key\":\"a\",\"value\":7}\n{\"key\":\"a\",\"val\n{\"key\":\"a\",\"rawValue\":\"?\"}\n"
                + "{\"key\":\"a\",\"value\":\"1\"} {}\n[\"key\"]\n\n"
                + "{\"key\":\"a\",\"content\":{\"map\":{\"\\ud800\":{}}}}\n";
        assertThat(run("load", file(lines).toString(), "--format=jsonl").err())
                .contains(
                        "line 1 was not loaded: its value is not text: write it in quotes",
                        "line 2 was not loaded: it ",
                        "line 3 was not loaded: its rawValue is not base64",
                        "line 4 was not loaded: ",
                        "line 5 was not loaded: it is not JSON",
                        "line 7 was not loaded: its text has half")
                .doesNotContain("Exception", "column");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void ofSeveralEntriesWithOneKeyTheLastWins() throws Exception {
        String lines = IntStream.range(0, 300)
                .mapToObj(index -> "key-" + index % 7 + "\t" + index + "\n")
                .collect(Collectors.joining());
        load(0, lines);
        assertDumped("key-0\t294\nkey-1\t295\nkey-2\t296\nkey-3\t297\nkey-4\t298\nkey-5\t299\nkey-6\t293\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "unary"})
    void whatFailsIsTriedAgainAsTheSameWrite(String path) throws Exception {
        Set<ByteString> failedOnce = ConcurrentHashMap.newKeySet();
        cluster.faults(key -> {
            if (Math.floorMod(key.hashCode(), 3) == 0 || !failedOnce.add(key)) {
                return Fault.NONE;
            }
            return Math.floorMod(key.hashCode(), 3) == 1 ? Fault.UNAVAILABLE : Fault.APPLIED_BUT_UNKNOWN;
        });
        String words = words(200);
        load(0, words, "--path", path);
        assertDumped(words);
        assertThat(Set.copyOf(cluster.putIds())).as("no write was made twice").hasSize(200);
    }

    @Test
    void aNodeThatDiesOnTheWayIsPassedOver() throws Exception {
        int[] puts = {0};
        cluster.node(1).faults = key -> {
            if (puts[0]++ == 100) {
                Thread.ofVirtual().start(() -> cluster.kill(1));
            }
            return Fault.NONE;
        };
        String words = words(1_100);
        load(0, words);
        assertDumped(words);
    }

    @Test
    void aNodeThatStandsStillIsPassedOver() throws Exception {
        cluster.node(1).failWith(Fault.SILENT);
        String words = words(300);
        load(0, words, "--timeout=300ms");
        cluster.node(1).failWith(Fault.NONE);
        assertDumped(words);
    }

    @Test
    void whatIsRefusedFailsAtOnceAndIsKept() throws Exception {
        cluster.faults(key -> key.toStringUtf8().endsWith("7") ? Fault.INVALID : Fault.NONE);
        Path failed = folder.resolve("failed");
        assertThat(load(6, words(20), "--failed", failed.toString()).err())
                .contains("line 8", "line 18", "FAULT_INVALID_ARGUMENT: The value is too long.");
        assertThat(Files.readString(failed).lines())
                .containsExactlyInAnyOrder("word-00007\tvalue of 7", "word-00017\tvalue of 17");
    }

    @Test
    void aClusterThatTakesNothingIsGivenUpAfterThePatience() throws Exception {
        cluster.failWith(Fault.UNAVAILABLE);
        assertThat(load(4, words(10_000), "--patience=400ms", "--in-flight=8").err())
                .contains("nothing was acknowledged for 0 s, gave up. The load is incomplete: continue with "
                        + "--from-line 1.");
    }

    @Test
    void aNodeWithoutAClusterIsWaitedFor() throws Exception {
        int[] calls = {0};
        String one = "--endpoint=" + cluster.node(1).endpoint();
        cluster.node(1).faults = key -> calls[0]++ < 5 ? Fault.NO_CLUSTER : Fault.NONE;
        load(0, "a\t1\n", one);
    }

    @Test
    void entriesThatMayHaveBeenAppliedEndWithFive() throws Exception {
        cluster.failWith(Fault.APPLIED_BUT_UNKNOWN);
        assertThat(load(5, "a\t1\n", "--patience=300ms").out()).containsPattern("unknown +1");
    }

    @Test
    void ofConcurrentValuesTheNewestIsDumpedUnlessAllAreAskedFor() {
        String context = run("put k old --output=raw").out().strip();
        run("put k left --context", context);
        run("put k right --context", context);
        String siblings =
                "{\"key\":\"k\",\"content\":{\"register\":{\"values\":[{\"value\":\"right\"},{\"value\":\"left\"}]}}}\n";
        assertThat(expect(0, "dump").out()).isEqualTo(siblings);
        assertThat(expect(0, "dump --siblings=newest").out()).isEqualTo("{\"key\":\"k\",\"value\":\"right\"}\n");
        Run tsv = expect(6, "dump --format=tsv");
        assertThat(tsv.out()).isEqualTo("k\tright\n");
        assertThat(tsv.err()).contains("1 key has several values", "--format jsonl holds everything");
        assertThat(run("dump --format=tsv --siblings=all").out())
                .as("the last of a file wins")
                .isEqualTo("k\tleft\nk\tright\n");
        assertThat(run("dump --local --endpoint", cluster.node(1).endpoint()).out())
                .contains("{\"value\":\"right\"},{\"value\":\"left\"}");
    }

    @Test
    void valuesThatWereConcurrentAreLoadedSideBySideAlsoTheSecondTime() {
        String context = run("put k old --output=raw").out().strip();
        run("put k left --context", context);
        run("put k right --context", context);
        Run dump = run("dump");
        expect(0, "delete k");

        assertLoadedAgain(dump);
        assertLoadedAgain(dump);
    }

    @Test
    void aDumpThatBreaksOffSaysSo() throws Exception {
        run("load", file(words(10)).toString());
        int[] pages = {0};
        String one = "--endpoint=" + cluster.node(1).endpoint();
        cluster.node(1).faults = key -> pages[0]++ < 2 ? Fault.NONE : Fault.UNAVAILABLE;
        assertThat(expect(4, "dump", one, "--page-size=3").err())
                .contains("the dump is incomplete: it ended after 6 keys");
    }

    @Test
    void onlyKeysWithThePrefixAreDumped() throws Exception {
        run("load", file("a:1\tx\nb:1\ty\nb:2\tz\n").toString());
        assertThat(run("dump --format=tsv --prefix b:").out()).isEqualTo("b:1\ty\nb:2\tz\n");
    }

    @Test
    void aFileThatIsNotThereIsAskedFor() {
        assertThat(run("load", folder.toString()).err()).contains("is a folder, not a file");
        assertThat(run("put k --file", folder.toString()).err()).contains("is a folder, not a file");
    }

    @Test
    void aCarriageReturnBeforeALineFeedBelongsToTheLineBreak() throws Exception {
        load(0, "a\t1\r\nb\t\r\nc\tx\r\r\n");
        assertThat(run("get a -o raw").out()).isEqualTo("1");
        assertThat(run("get b -o raw").out()).isEmpty();
        assertThat(run("get c -o raw").out()).isEqualTo("x\r");
        Path json = Files.writeString(folder.resolve("crlf.jsonl"), "{\"key\":\"d\",\"value\":\"1\"}\r\n");
        expect(0, "load", json.toString());
        assertThat(run("get d -o raw").out()).isEqualTo("1");
    }

    @Test
    void aDryRunChecksEveryLineAndLoadsNothing() throws Exception {
        Run load = load(6, "a\t1\nbad\nb\t2\n", "--dry-run");
        assertThat(load.err()).contains("line 2 was not loaded: it has no tab");
        assertThat(load.out()).containsPattern("good lines +2").containsPattern("bad lines +1");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void aLoadGoesOnFromALine() throws Exception {
        assertThat(load(0, "bad\nb\t2\nc\t3\n", "--from-line=3").err())
                .contains("the lines before line 3 were skipped");
        assertDumped("c\t3\n");
    }

    @Test
    void whatIsGivenUpIsLoadedFromTheLineThatIsToldWithoutALoss() throws Exception {
        String words = words(700);
        Path file = file(words);
        int[] puts = {0};
        cluster.faults(_ -> puts[0]++ < 400 ? Fault.NONE : Fault.UNAVAILABLE);
        Run first = expect(4, "load", file.toString(), "--patience=300ms");
        Matcher line = Pattern.compile("--from-line ([0-9]+)").matcher(first.err());
        assertThat(line.find()).as(first.err()).isTrue();
        assertThat(Integer.parseInt(line.group(1))).isBetween(200, 402);
        cluster.failWith(Fault.NONE);
        expect(0, "load", file.toString(), "--from-line", line.group(1));
        assertDumped(words);
    }

    @Test
    void aByteOrderMarkIsNoPartOfTheFirstKey() throws Exception {
        load(0, "\ufeffa\t1\nb\t2\n");
        assertDumped("a\t1\nb\t2\n");
        String json = "\ufeff{\"key\":\"c\",\"value\":\"3\"}\n";
        assertThat(Run.withInput(ByteString.copyFromUtf8(json), "load", "-", all)
                        .exitCode())
                .isZero();
        assertThat(run("get c -o raw").out()).isEqualTo("3");
    }

    @Test
    void gzipIsUnpackedAlsoWithSeveralMembersAndWhatIsCutOffIsTold() throws Exception {
        ByteString members = gzip("\ufeffa\t1\n").concat(gzip("b\t2\nc\t3\n"));
        assertThat(Run.withInput(members, "load", "-", all).exitCode()).isZero();
        assertDumped("a\t1\nb\t2\nc\t3\n");
        ByteString half = gzip(words(5_000));
        Run cut = Run.withInput(half.substring(0, half.size() / 2), "load", "-", all);
        assertThat(cut.exitCode()).isEqualTo(7);
        assertThat(cut.err()).containsPattern("the input cannot be read any more: .*continue with --from-line [0-9]+");
    }

    private static ByteString gzip(String text) throws Exception {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return ByteString.copyFrom(packed.toByteArray());
    }

    @ParameterizedTest
    @CsvSource({
        "FFFE6100090031000A00, UTF-16",
        "FEFF006100090031000A, UTF-16",
        "6B00650079000900760061006C000A00, UTF-16",
        "006B0065007900090076000A, UTF-16",
        "28B52FFD0458410000, zstd -dc",
        "FD377A585A000004, xz -dc",
        "425A6839314159265359, bzip2 -dc",
        "504B0304140000000800, unzip -p"
    })
    void whatHoldsNoLinesIsRefusedBeforeAnythingIsStored(String bytes, String told) {
        Run load = Run.withInput(ByteString.copyFrom(HexFormat.of().parseHex(bytes)), "load", "-", all);
        assertThat(load.exitCode()).isEqualTo(6);
        assertThat(load.err()).contains(told, "Nothing was loaded");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void theInputIsNeverEmptiedByItsOwnFailedLines() throws Exception {
        Path file = file(words(10));
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);
        Path hard = Files.createLink(folder.resolve("hard"), file);
        for (Path same : List.of(file, link, hard, folder.resolve(".").resolve("input"))) {
            assertThat(expect(2, "load", file.toString(), "--failed", same.toString())
                            .err())
                    .contains("is the input itself, which would be emptied");
        }
        assertThat(Files.readString(file)).isEqualTo(words(10));
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void failedLinesThatCannotBeKeptAreToldAndTheOthersLoaded() throws Exception {
        assumeTrue(Files.isWritable(Path.of("/dev/full")));
        String lines =
                IntStream.range(0, 3_000).mapToObj("bad line %d\n"::formatted).collect(Collectors.joining());
        assertThat(load(6, lines + words(300), "--failed", "/dev/full").err())
                .contains("the file for failed lines is not complete, it cannot be written: No space left on device")
                .doesNotContain("at io.dotkv");
        assertThat(SharedNode.keys()).hasSize(300);
        assertThat(load(6, "bad\n" + words(3), "--failed", "/dev/full").err())
                .contains("the file for failed lines is not complete");
    }
}
