package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonPrimitive;
import io.dotkv.cli.CommandTest;
import io.dotkv.cli.input.BadLine;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.DescribeSourceRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Further databases, streams, floats and fields that expire, in backups, dumps, the import and the command line. */
@ExtendWith(SharedNode.class)
final class RedisDataTest extends CommandTest {
    private static final byte[] BINARY = {(byte) 0xff, 0};

    @AutoClose
    private RespClient redis;

    @TempDir
    private Path folder = Path.of("");

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        redis = SharedNode.redis();
    }

    /** The replies to commands, in which @ stands for a prefix. */
    private List<String> call(int database, String prefix, String commands) {
        redis.call("SELECT", database);
        List<String> replies = commands.lines()
                .map(line -> String.valueOf(
                        redis.call((Object[]) line.replace("@", prefix).split(" ", -1))))
                .toList();
        assertThat(replies.toString()).doesNotContain("ERR", "NOGROUP", "WRONGTYPE");
        return replies;
    }

    private void fill(int database) {
        call(database, "k/", """
                SET @name %d
                INCRBYFLOAT @float 1.25
                INCR @count
                HSET @hash lasting a brief b
                HINCRBYFLOAT @hash float 0.5
                HINCRBY @hash count 3
                HPEXPIREAT @hash 3789547200500 FIELDS 3 brief float count
                XGROUP CREATE @empty idle $ MKSTREAM
                XADD @jobs 1-1 a b a c
                XADD @jobs 2-1 d e
                XADD @jobs 3-1 f g
                XGROUP CREATE @jobs workers 0
                XREADGROUP GROUP workers ada STREAMS @jobs >
                XACK @jobs workers 2-1
                PEXPIREAT @jobs 3789547200500
                """.formatted(database));
        redis.call("XADD", "k/jobs", "4-1", BINARY, BINARY);
        redis.call("HSETEX", "k/hash", "EX", 10_000, "FIELDS", 1, BINARY, "v");
        call(database, "k/", "XADD @jobs 5-1 h i\nXDEL @jobs 5-1");
    }

    /** Reads all, and then goes on with each key. */
    private List<String> use(int database, String prefix) {
        assertThat(call(database, prefix, "PERSIST @jobs\nPERSIST @hash")).containsExactly("1", "0");
        assertThat(redis.call("HPERSIST", prefix + "hash", "FIELDS", 1, BINARY)).isEqualTo(List.of(1L));
        return call(database, prefix, """
                GET @name
                INCRBYFLOAT @float 1
                INCR @count
                HINCRBYFLOAT @hash float 1
                HMGET @hash lasting brief count
                HPERSIST @hash FIELDS 4 lasting brief float count
                XINFO GROUPS @empty
                XINFO GROUPS @jobs
                XINFO STREAM @jobs
                XPENDING @jobs workers
                XADD @jobs 5-* j k
                XRANGE @jobs - +
                XREADGROUP GROUP workers ada STREAMS @jobs 0
                XREADGROUP GROUP workers bob STREAMS @jobs >
                """).stream()
                .map(reply -> reply.replace(prefix, "@"))
                .toList();
    }

    @Test
    void aRestoreBringsEachKeyBackIntoItsDatabase() {
        fill(0);
        expect(0, "backup create " + folder);
        fill(5);
        call(5, "", "SET other v");
        expect(0, "backup create --incremental " + folder);
        var wanted = List.of(use(0, "k/"), use(5, "k/"));

        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);
        expect(0, "restore --prefix k/ --mode overwrite " + folder);

        assertThat(List.of(use(0, "copy/"), use(5, "copy/"))).isEqualTo(wanted);
        assertThat(List.of(use(0, "k/"), use(5, "k/"))).isEqualTo(wanted);
        assertThat(redis.call("DBSIZE")).isEqualTo(13L);
        assertThat(folder.resolve("backup-000002/manifest.json")).content().startsWith("{\"format\":3");
    }

    @ParameterizedTest
    @CsvSource({
        "2, SET @ v",
        "0, XADD @ * a b",
        "0, INCRBYFLOAT @ 0.5",
        "0, HINCRBYFLOAT @ f 0.5",
        "1, XADD @ * a b",
        "1, HSETEX @ EX 1000 FIELDS 1 f v"
    })
    void aProgramOfAnEarlierReleaseGetsNoSnapshotThatItWouldMislabel(int database, String command) {
        var backups = BackupServiceGrpc.newBlockingStub(SharedNode.channel());
        var source = backups.describeSource(DescribeSourceRequest.getDefaultInstance());
        var request = ReadSnapshotRequest.newBuilder().setClusterId(source.getClusterId());
        call(database, "format", command);

        Throwable refusal = catchThrowable(() -> IntStream.range(0, source.getPartitions())
                .forEach(partition -> backups.readSnapshot(
                                request.setPartition(partition).build())
                        .forEachRemaining(_ -> {})));

        redis.call("DEL", "format");
        assertThat(refusal).hasMessageContaining("backup format 3");
    }

    @ParameterizedTest
    @CsvSource({"dump", "dump --local"})
    void aDumpHoldsAllDatabasesAndCanBeLoadedTwice(String dump) throws IOException {
        fill(0);
        fill(15);
        Path file = Files.writeString(folder.resolve("dump"), expect(0, dump).out());
        var wanted = List.of(use(0, "k/"), use(15, "k/"));
        SharedNode.deleteAll();

        for (int repeated = 0; repeated < 2; repeated++) {
            expect(0, "load " + file);
            assertThat(call(15, "k/", "HPEXPIRETIME @hash FIELDS 1 brief")).containsExactly("[3789547200500]");
            assertThat(List.of(use(0, "k/"), use(15, "k/"))).isEqualTo(wanted);
        }
    }

    @Test
    void aTimeMayHaveASpaceAndAnOffsetWithoutAColon() throws BadLine {
        assertThat(ContentParser.time(new JsonPrimitive("2090-01-31 13:00:00+0100")))
                .isEqualTo("2090-01-31T12:00:00Z");
    }

    @Test
    void aTableHoldsOneDatabaseAndNamesTheOthers() throws IOException {
        call(3, "", "SET k v");

        assertThat(expect(6, "dump --format csv").err()).contains("databases [3] were skipped");
        Path file = Files.writeString(
                folder.resolve("dump"),
                expect(0, "dump --format csv --database 3").out());
        expect(0, "load --database 4 " + file);
        assertThat(call(4, "", "GET k")).containsExactly("v");
        assertThat(expect(0, "load --database 1 " + file).err()).contains("database 1 is the strict one");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"database":16,"key":"k","value":"v"}                          | load              | from 0 to 15
            {"database":2,"key":"","value":"v"}                            | load              | key is empty
            {"database":2,"key":"k","value":"v"}                           | load --database 0 | of database 2
            {"database":2,"key":"k","value":"v"}                           | load --strict     | has no database
            {"key":"k","offset":0,"stream":[]}                             | load              | no records
            {"key":"k","offset":0,"stream":[{"id":"1"}]}                   | load              | an id
            {"key":"k","offset":0,"stream":[{"name":"Ag==","value":"AA"}]} | load              | a record
            """)
    void aBadLineSaysWhy(String line, String load, String why) throws IOException {
        assertThat(expect(6, load + " " + Files.writeString(folder.resolve("in.jsonl"), line))
                        .err())
                .contains(why);
    }

    @ParameterizedTest
    @CsvSource({"0, import", "9, import --database 9", "1, import --strict"})
    void anImportKeepsGroupsAndTheExpiriesOfFields(int database, String command) {
        fill(4);

        expect(0, command, "redis://127.0.0.1:" + redis.socket().getPort() + "/4");

        List<String> found = use(database, "k/");
        call(database, "k/", "DEL @name\nDEL @float\nDEL @count\nDEL @hash\nDEL @empty\nDEL @jobs");
        assertThat(found).isEqualTo(use(4, "k/"));
    }

    @Test
    void theCommandLineWorksInTheChosenDatabase() {
        expect(0, "put --database 2 a 1 b 2 c 3");
        expect(0, "put b 0");

        assertThat(call(2, "", "MGET a b")).containsExactly("[1, 2]");
        assertThat(expect(0, "scan --database 2 --from b --to c -o raw").out()).isEqualTo("b\n");
        assertThat(expect(0, "get --database 2 -o raw a c").out()).isEqualTo("1\n3\n");
        assertThat(expect(0, "delete --database 2 --prefix= --yes -o raw").out())
                .isEqualTo("3\n");
        assertThat(expect(0, "get b -o raw").out()).isEqualTo("0");
        expect(2, "get --database 16 a");
        expect(2, "scan --database 2 --strict");
    }

    @Test
    void theCommandLineReadsAndChangesStreamsAndExpiries() {
        fill(0);

        assertThat(expect(0, "stream append k/jobs --id 7 x y -o raw").out()).isEqualTo("7-0\n");
        expect(6, "stream append k/jobs --id 6 x y");
        expect(6, "stream scan k/jobs --min-id x");
        assertThat(expect(0, "stream scan k/jobs --min-id 2 --max-id 3 --reverse -o raw")
                        .out())
                .isEqualTo("3-1\tf\tg\n2-1\td\te\n");
        assertThat(expect(0, "stream groups k/jobs").out())
                .contains("workers  1 consumer, 2 pending, delivered up to 3-1");
        assertThat(expect(0, "read k/jobs").out()).contains("stream 2-1 d");
        assertThat(expect(0, "watch k/jobs --from-beginning --once").out())
                .contains("stream 2-1 d=e")
                .hasLineCount(6);
        assertThat(expect(0, "stream remove k/jobs 2-1 9-9 -o raw").out()).isEqualTo("1\n");
        assertThat(expect(0, "stream trim k/jobs --max-size 1 -o raw").out()).isEqualTo("3\n");
        assertThat(expect(0, "stream size k/jobs -o raw").out()).isEqualTo("1\n");

        assertThat(expect(0, "hash expire k/hash lasting none --expires-at 2080-01-01T00:00:00Z -o raw")
                        .out())
                .isEqualTo("1\n");
        assertThat(expect(0, "hash persist k/hash brief -o raw").out()).isEqualTo("1\n");
        assertThat(expect(0, "hash scan k/hash -o json").out())
                .contains("\"a\",\"expiresAt\":\"2080-01-01T00:00:00Z\"", "\"b\"}");
    }

    @Test
    void aRestoreWithoutAPrefixBringsFunctionsBack() {
        String library = "#!lua name=saved\nredis.register_function('saved', function() return %d end)";
        redis.call("FUNCTION", "LOAD", library.formatted(1));
        expect(0, "backup create " + folder);
        redis.call("FUNCTION", "LOAD", "REPLACE", library.formatted(2));

        expect(0, "restore --mode missing " + folder);
        expect(0, "restore --prefix k/ --mode overwrite " + folder);
        assertThat(String.valueOf(redis.call("FUNCTION", "LIST", "WITHCODE"))).contains("return 2");
        expect(0, "restore --mode overwrite " + folder);
        assertThat(String.valueOf(redis.call("FUNCTION", "LIST", "WITHCODE"))).contains("return 1");

        assertThat(call(0, "", "FCALL saved 0\nFUNCTION FLUSH")).containsExactly("1", "OK");
        assertThat(folder.resolve("backup-000001/manifest.json")).content().startsWith("{\"format\":3");
    }
}
