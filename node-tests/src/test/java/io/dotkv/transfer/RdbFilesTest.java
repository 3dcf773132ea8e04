package io.dotkv.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.dotkv.cli.CommandTest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.redis.ValkeyServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The files of a real Valkey are imported, and dumps are loaded by it. */
@ExtendWith(SharedNode.class)
final class RdbFilesTest extends CommandTest {

    private static final String LIBRARY = "#!lua name=rdb\nredis.register_function('rdb_one', function() return 1 end)";
    private static final String MANY =
            IntStream.range(0, 2_100).mapToObj(String::valueOf).collect(Collectors.joining(" "));

    /** These are in the snapshot. */
    private static final String BASE = """
            mset text compressed-compressed-compressed number -70000 gone 1 counter 5; pexpireat text 4102444800123
            rpush list a 1 b; rpush long MANY; pexpireat long 4102444800123; sadd ints 1 2; sadd set a b 1
            zadd zset 1.5 a -inf b 0 1; zadd scores MANY; hset fields MANY; hset hash a 1 b 2
            hpexpireat hash 4102444800123 fields 1 b; pfadd visitors a b; geoadd places 13.3 38.1 a 15.0 37.5 b
            xadd stream 1-1 a 1; xadd stream 2-1 b 2; xadd stream 3-1 b 3; xgroup create stream g 0
            xreadgroup group g c count 2 streams stream >; select 3; set other 3; select 4; set flushed 4; select 0
            """;

    /** These are in the log. */
    private static final String LOG = """
            incr counter; incrbyfloat fresh 1.5; del gone missing; rpush queue 1 2 3; lmove queue list left right
            multi; rename ints renamed; smove set renamed a; select 5; append five x; exec; select 0
            sunionstore union set renamed; sdiffstore difference renamed set; copy hash copied db 5; move number 5
            zinterstore both 2 zset set weights 2 3 aggregate max; zrangestore range scores 0 2; spop set
            bitop not bits text; pfmerge merged visitors; geosearchstore near places frommember a byradius 9 km
            xadd stream maxlen ~ 1 limit 9 4-1 c 4; xreadgroup group g d streams stream >; xack stream g 1-1
            xgroup createconsumer stream g e; xgroup delconsumer stream g e; hdel hash a; hincrby hash n 2
            set brief 1 px 400; persist brief; swapdb 3 6; select 4; flushdb; select 0
            """;

    @TempDir
    private Path folder;

    @AutoClose
    private RespClient dotkv;

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        dotkv = SharedNode.redis();
    }

    private static void send(RespClient client, String commands) {
        for (String command : commands.replace("MANY", MANY).strip().split("; |\n", -1)) {
            client.send((Object[]) command.split(" ", -1));
            assertThat(client.reply()).as(command).isNotInstanceOf(Reply.Failed.class);
        }
    }

    /** All that the ordinary databases hold, without the times of consumers. */
    private static Map<String, Object> contentOf(RespClient client) {
        Map<String, Object> content = new TreeMap<>();
        for (int database : List.of(0, 3, 4, 5, 6)) {
            client.call("select", database);
            for (Object key : (List<?>) Objects.requireNonNull(client.call("keys", "*"))) {
                List<String> reads = switch (client.text("type", key)) {
                    case "string" -> List.of(key.toString().matches("merged") ? "pfcount $" : "get $");
                    case "list" -> List.of("lrange $ 0 -1");
                    case "set" -> List.of("sort $ alpha");
                    case "zset" -> List.of("zrange $ 0 -1 withscores");
                    case "hash" -> List.of("hlen $", "hmget $ a b n 2098", "hpexpiretime $ fields 2 a b");
                    default -> List.of("xrange $ - +", "xpending $ g", "xinfo groups $");
                };
                for (String read : Iterables.concat(reads, List.of("pexpiretime $"))) {
                    client.send((Object[]) read.replace("$", key.toString()).split(" ", -1));
                    content.put(database + " " + key + " " + read, client.reply());
                }
            }
        }
        client.call("select", 0);
        return content;
    }

    @Test
    void filesComeInAndADumpGoesBack() throws IOException {
        Map<String, Object> expected;
        try (ValkeyServer server = ValkeyServer.start(folder, "--appendfsync", "always");
                RespClient valkey = server.client()) {
            send(valkey, BASE);
            valkey.call("function", "load", LIBRARY);
            send(valkey, "save; config set appendonly yes");
            expect(0, "import", folder.resolve("dump.rdb").toString());
            assertThat(contentOf(dotkv)).isEqualTo(contentOf(valkey));
            assertThat(dotkv.call("fcall", "rdb_one", 0)).isEqualTo(1L);

            Until.isTrue(
                    "the base is written",
                    () -> valkey.text("info", "persistence")
                            .matches("(?s).*aof_rewrite_in_progress:0.*aof_rewrite_scheduled:0.*"));
            send(valkey, LOG);
            expected = contentOf(valkey);
        }
        SharedNode.deleteAll();
        for (int run = 0; run < 2; run++) {
            expect(0, "import", folder.toString());
            assertThat(contentOf(dotkv)).isEqualTo(expected);
        }

        Path back = Files.createDirectory(folder.resolve("back"));
        assertThat(expect(6, "dump --format rdb").err())
                .contains("2 hashes have fields that expire", "--rdb-version 80");
        send(dotkv, "select 1; rpush rdb:strict a b");
        byte[] binary = {(byte) 0xff, 0};
        dotkv.call("set", binary, "no text");
        List<byte[]> files = exports();
        dotkv.call("del", binary);
        send(dotkv, "del rdb:strict; function delete rdb");
        assertThat(new String(files.getLast(), 0, 9, UTF_8)).isEqualTo("VALKEY080");
        for (byte[] file : files) {
            Files.write(back.resolve("dump.rdb"), file);
            try (ValkeyServer server = ValkeyServer.start(back);
                    RespClient valkey = server.client()) {
                assertThat(contentOf(valkey)).isEqualTo(expected);
                assertThat(valkey.call("fcall", "rdb_one", 0)).isEqualTo(1L);
                valkey.call("select", 1);
                assertThat(valkey.call("lrange", "rdb:strict", 0, -1)).isEqualTo(List.of("a", "b"));
                assertThat(valkey.call("get", binary)).isEqualTo("no text");
            }
        }
    }

    /** The files of a dump with and without an instant, and of {@code SYNC}. */
    private List<byte[]> exports() throws IOException {
        Run ofInstant = expect(0, "dump --format rdb --rdb-version 80");
        assertThat(ofInstant.err()).doesNotContain("different moments");
        return List.of(
                ofInstant.bytes().toByteArray(),
                expect(0, "dump --format rdb --rdb-version 80 --no-instant")
                        .bytes()
                        .toByteArray(),
                download());
    }

    private byte[] download() throws IOException {
        return ValkeyServer.download(dotkv.socket().getPort(), folder.resolve("downloaded.rdb"));
    }

    @Test
    void noFileHasHalfOfATransaction() throws IOException {
        AtomicBoolean isBusy = new AtomicBoolean(true);
        CompletableFuture<Void> transfers = CompletableFuture.runAsync(
                () -> {
                    try (RespClient client = SharedNode.redis()) {
                        for (int at = 0; isBusy.get(); at++) {
                            send(client, "multi; decr account" + at % 97 + "; incr account" + at % 89 + "; exec");
                        }
                    }
                },
                task -> new Thread(task).start());
        Until.isTrue("all accounts exist", () -> Long.valueOf(1).equals(dotkv.call("exists", "account96")));
        List<byte[]> files;
        try {
            files = List.of(expect(0, "dump --format rdb").bytes().toByteArray(), download());
        } finally {
            isBusy.set(false);
            transfers.join();
        }
        for (byte[] file : files) {
            Files.write(folder.resolve("dump.rdb"), file);
            try (ValkeyServer server = ValkeyServer.start(folder);
                    RespClient valkey = server.client()) {
                assertThat(IntStream.range(0, 97)
                                .mapToLong(at -> Long.parseLong(valkey.text("get", "account" + at)))
                                .sum())
                        .isZero();
            }
        }
    }

    @Test
    void largeKeysKeepTheirOrderTheirPagesAndTheirExpiries() throws IOException {
        for (int round = 0; round < 6; round++) {
            dotkv.call("lpush", "wide", "w".repeat(900_000) + round, round);
        }
        dotkv.call("set", "paged", "0123456789".repeat(300_000));
        send(dotkv, """
                setrange paged 1500001 changed; setbit sparse 160000001 1; setbit sparse 3 1; setbit small 100 1
                hset fields MANY a 1 b 2; pexpireat fields 4102444800123; hset fields n 5; hincrby fields n 2
                hpexpireat fields 4102444800999 fields 1 b; hdel fields 2098; pexpireat paged 4102444800123
                sadd persisted MANY; expire persisted 100; persist persisted; rpush gone MANY; del gone
                """);
        Map<String, Object> expected = contentOf(dotkv);
        Path back = Files.createDirectory(folder.resolve("back"));
        for (byte[] file : exports()) {
            Files.write(back.resolve("dump.rdb"), file);
            try (ValkeyServer server = ValkeyServer.start(back);
                    RespClient valkey = server.client()) {
                Map<String, Object> loaded = contentOf(valkey);
                assertThat(Maps.difference(loaded, expected).entriesDiffering().keySet())
                        .isEmpty();
                assertThat(loaded.keySet()).isEqualTo(expected.keySet());
            }
        }
    }

    @Test
    void aReplicaIsRefusedAndAFileWithoutExpiringFieldsSuitsRedis() throws IOException {
        assertThat(dotkv.text("replconf", "listening-port", 6380)).contains("ERR unknown command 'replconf'");
        assertThat(dotkv.text("sync")).contains("ERR unknown command 'sync'", "dotkv watch");
        assertThat(new String(download(), 0, 9, UTF_8)).isEqualTo("REDIS0011");
    }

    private String file(String name, byte[]... parts) throws IOException {
        return Files.write(folder.resolve(name), com.google.common.primitives.Bytes.concat(parts))
                .toString();
    }

    private static byte[] log(String commands) {
        return com.google.common.primitives.Bytes.concat(Stream.of(commands.split("; ", -1))
                .map(command -> RespClient.frame((Object[]) command.split(" ", -1)))
                .toArray(byte[][]::new));
    }

    @Test
    void damageIsNamedAndNothingIsWrittenWithoutSalvage() throws IOException {
        byte[] whole = snapshotOfTwoKeys();
        String cut = file("cut.rdb", Arrays.copyOf(whole, whole.length - 10));
        whole[whole.length - 10]++;
        assertThat(expect(6, "import", file("changed.rdb", whole)).err())
                .contains("changed.rdb is damaged: its checksum");
        assertThat(expect(6, "import", cut).err()).contains("cut.rdb is cut", "--salvage", "Nothing was imported");
        assertThat(expect(6, "import", file("text.rdb", "a\tb".getBytes(UTF_8))).err())
                .contains("dotkv load");
        assertThat(expect(6, "load", cut).err()).contains("RDB file", "dotkv import");
        assertThat(expect(6, "load", file("log", log("set a\tb c"))).err()).contains("append-only file");
        assertThat(SharedNode.keys()).isEmpty();

        assertThat(expect(6, "import --salvage -o json", cut).out()).contains("\"complete\":false");
        assertThat(dotkv.call("keys", "*")).isEqualTo(List.of("a"));
    }

    @Test
    void whatALogCannotBringIsNamedAndTheRestIsImported() throws IOException {
        String file = file(
                "appendonly.aof",
                "#TS:1\r\n".getBytes(UTF_8),
                log(
                        "set kept 1 pxat 9; persist kept; set expired 1 pxat 9; json.set doc $ 1; rename doc moved; set  empty"),
                log("set " + "k".repeat(4_001) + " 1; hset wide " + "f".repeat(1_100_000) + " v"),
                log("select 16; set far 1; select 0; multi; incr kept"));
        assertThat(expect(6, "import", file).err())
                .contains(
                        "key moved was not imported: the log changes it with JSON.SET",
                        "its name has 4001 bytes",
                        "its name is empty",
                        "key wide was not imported",
                        "database 16 of the source has 1 key",
                        "appendonly.aof is cut");
        assertThat(dotkv.call("keys", "*")).isEqualTo(List.of("kept"));
        assertThat(dotkv.call("get", "kept")).isEqualTo("1");
        expect(6, "import --source-database 16 --database 3", file);
        send(dotkv, "select 3");
        assertThat(dotkv.call("keys", "*")).isEqualTo(List.of("far"));
    }

    private byte[] snapshotOfTwoKeys() {
        send(dotkv, "mset a 1 b 2");
        byte[] whole =
                expect(0, "dump --format rdb --database 0 --no-instant").bytes().toByteArray();
        SharedNode.deleteAll();
        return whole;
    }

    @Test
    void whatFollowsASnapshotIsIgnoredUnlessItHasKeys() throws IOException {
        byte[] whole = snapshotOfTwoKeys();
        byte[] mark = "0123456789".repeat(4).getBytes(UTF_8);
        assertThat(expect(6, "import", file("joined.rdb", whole, mark, whole)).err())
                .contains("a second snapshot", "Nothing was imported");
        assertThat(expect(6, "import", file("log.aof", whole, new byte[9])).err())
                .contains("damaged");
        assertThat(expect(0, "import", file("piped.rdb", whole, mark)).err()).isEmpty();
        assertThat(expect(0, "import", file("padded.rdb", whole, new byte[99])).err())
                .contains("ignored");
        expect(0, "import", file("continued.rdb", whole, log("del a")));
        assertThat(dotkv.call("keys", "*")).isEqualTo(List.of("a", "b"));
    }

    @Test
    void aCutGzipStreamIsNamedWithItsLengthAndCanBeSalvaged() throws IOException {
        for (byte[] content : List.of(snapshotOfTwoKeys(), log("set a 1; set b 2; ping " + "x".repeat(99)))) {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
                out.write(content);
                out.write(log("ping " + "y".repeat(99)));
            }
            int length = packed.size() - 10;
            String cut = file("cut.gz", Arrays.copyOf(packed.toByteArray(), length));
            assertThat(expect(6, "import", cut).err()).contains("gzip stream ends after " + length + " bytes");
            assertThat(SharedNode.keys()).isEmpty();
            expect(6, "import --salvage", cut);
            assertThat(SharedNode.keys()).hasSize(2);
            SharedNode.deleteAll();
        }
    }

    @Test
    void expiriesOfKeyDbAreNotDroppedInSilence() throws IOException {
        String file = file(
                "keydb.rdb", "REDIS0009\2\1s\1\1m\372\23keydb-subexpire-key\1m\377".getBytes(ISO_8859_1), new byte[8]);
        assertThat(expect(6, "import", file).err()).contains("EXPIREMEMBER", "1 key, such as s");
        assertThat(dotkv.call("smembers", "s")).isEqualTo(List.of("m"));
    }

    @Test
    void anImportIntoACacheThatIsTooSmallSaysThatKeysWereEvicted() throws IOException {
        String value = "v".repeat(50_000);
        String file = file(
                "large.aof",
                log(IntStream.range(0, 100)
                        .mapToObj(at -> "rpush k" + at + " " + value)
                        .collect(Collectors.joining("; "))));
        send(dotkv, "select 9; config set maxmemory 100kb; config set maxmemory-policy allkeys-lru");
        try {
            assertThat(expect(6, "import --database 9 --in-flight 1", file).err())
                    .contains("database 9 is a cache", "evicted about");
        } finally {
            send(dotkv, "config set maxmemory 0; config set maxmemory-policy noeviction");
        }
    }
}
