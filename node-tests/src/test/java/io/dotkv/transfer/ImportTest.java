package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.cli.CommandTest;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code dotkv import}. The source is the other database of the node, or a table of replies. */
@ExtendWith(SharedNode.class)
final class ImportTest extends CommandTest {

    private static final byte[] BINARY = {'i', 'm', 'p', (byte) 0xff, 0};

    @AutoClose
    private RespClient redis;

    @AutoClose
    private final CannedRedis canned = new CannedRedis();

    ImportTest() throws IOException {}

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        redis = SharedNode.redis();
    }

    private String urlOf(int database) {
        return "redis://127.0.0.1:" + redis.socket().getPort() + "/" + database;
    }

    private void fill(String prefix) {
        redis.call("SET", prefix + "empty", "");
        redis.call("SET", prefix + "string", BINARY, "EX", 1_000);
        redis.call("HSET", prefix + "hash", "", "no name", BINARY, "");
        redis.call("SADD", prefix + "set", BINARY);
        redis.call("ZADD", prefix + "zset", "-inf", "low", "0.1", "mid", "inf", "high");
        redis.call(Stream.concat(
                        Stream.of("RPUSH", prefix + "list"),
                        IntStream.range(0, 150).boxed())
                .toArray());
        redis.call("EXPIRE", prefix + "list", 1_000);
    }

    private List<Object> contentOf(int database, String prefix) {
        redis.call("SELECT", database);
        List<Object> content = new ArrayList<>();
        for (String read : List.of(
                "GET empty",
                "GET string",
                "HGET hash ",
                "HLEN hash",
                "SMEMBERS set",
                "ZRANGE zset 0 -1 WITHSCORES",
                "LRANGE list 0 -1")) {
            redis.send((Object[]) read.replaceFirst(" ", " " + prefix).split(" ", -1));
            content.add(redis.reply());
        }
        Stream.of("empty", "string", "hash", "list")
                .forEach(key -> content.add(redis.text("TTL", prefix + key).equals("-1")));
        return content;
    }

    @Test
    void aSecondRunGivesTheSameOrdinaryKeys() {
        redis.call("SELECT", 1);
        fill("imp:a:");
        redis.call("SET", "imp:other", "x");
        for (int run = 0; run < 2; run++) {
            assertThat(expect(0, "import -o raw --match imp:a:*", urlOf(1)).out())
                    .isEqualTo("6\n");
            assertThat(contentOf(0, "imp:a:")).isEqualTo(contentOf(1, "imp:a:"));
            redis.call("SELECT", 0);
            redis.call("DEL", "imp:a:empty");
            redis.call("INCR", "imp:a:empty");
        }
        assertThat(redis.call("EXISTS", "imp:other")).isEqualTo(0L);
    }

    @Test
    void strictKeysAreThoseOfDatabaseOne() {
        fill("imp:b:");
        redis.call("SET", BINARY, "x");
        JsonObject result = json(expect(6, "import --strict -o json", urlOf(0)));
        assertThat(contentOf(1, "imp:b:")).isEqualTo(contentOf(0, "imp:b:"));
        assertThat(result.get("imported").getAsInt()).isEqualTo(6);
        assertThat(result.get("skippedKeys").toString()).contains("\"rawKey\":\"aW1w/wA=\",\"reason\":\"BINARY_KEY\"");
    }

    private static JsonObject json(Run run) {
        return JsonParser.parseString(run.out()).getAsJsonObject();
    }

    @Test
    void whatCannotBeTakenIsListedAndTheRestIsCopied() {
        canned.on("AUTH me p@ss+", "+OK")
                .on("SCAN", "*2 $1 0 *5 $1 x $1 h $1 b $1 g $1 s")
                .on("PTTL", ":-1")
                .on("TYPE x", "+ReJSON-RL")
                .on("TYPE g", "+none")
                .on("TYPE b", "+string")
                .on("STRLEN b", ":999999999")
                .on("GETRANGE b", "$1 v")
                .on("EXISTS b", ":1")
                .on("TYPE h", "+hash")
                .on("HSCAN h 0", "*2 $1 7 *2 $4 kept $1 v")
                .on("HPTTL h FIELDS 1 kept", "*1 :-1")
                .on("HSCAN h 7", "*2 $1 0 *4 $5 brief $1 v $4 gone $1 v")
                .on("HPTTL h FIELDS 2 brief gone", "*2 :5000000 :-2")
                .on("TYPE s", "+set")
                .on("SSCAN s", "*2 $1 0 *1 $1 m");
        Run run = expect(6, "import -o json", "redis://me:p%40ss+@" + canned.address());
        assertThat(json(run).get("skippedByReason").toString()).isEqualTo("{\"TYPE\":1,\"TOO_LARGE\":1}");
        assertThat(json(run).get("vanished").getAsInt()).isEqualTo(1);
        assertThat(run.err()).contains("key x was not imported: DotKV has no type ReJSON-RL");
        assertThat(redis.call("KEYS", "*")).isEqualTo(List.of("h", "s"));
        assertThat(redis.call("HPERSIST", "h", "FIELDS", 3, "kept", "brief", "gone"))
                .isEqualTo(List.of(-1L, 1L, -2L));
    }

    @Test
    void aRefusedKeyTellsThatTheEarlierKeyOfItsNameIsGone() {
        int tooLong = (1 << 20) + 1;
        redis.call("SET", "s", "earlier");
        canned.on("SCAN", "*2 $1 0 *1 $1 s")
                .on("PTTL", ":-1")
                .on("TYPE", "+set")
                .on("SSCAN", "*2 $1 0 *1 $" + tooLong + " " + "m".repeat(tooLong));
        assertThat(expect(6, "import", "redis://" + canned.address()).err())
                .contains("key s was not imported", "had already deleted any earlier key of this name");
        assertThat(redis.call("EXISTS", "s")).isEqualTo(0L);
    }

    @ParameterizedTest
    @CsvSource({"INFO, $17 cluster_enabled:1", "HELLO, *4 $5 proto :2 $4 mode $7 cluster", "EXISTS {a} {b}, -CROSSSLOT"
    })
    void aSourceInClusterModeIsRefusedWhicheverCommandItAllows(String command, String reply) {
        canned.on(command, reply).on("SCAN", "*2 $1 0 *0");
        assertThat(expect(6, "import", "redis://" + canned.address()).err())
                .contains("cluster mode", "Nothing was imported");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SCAN 5 MATCH * COUNT 1000 | $8 run_id:a | $8 run_id:a | 0
            SCAN 5 MATCH * COUNT 1000 | $8 run_id:a | $8 run_id:b | 4
            SCAN 5 MATCH * COUNT 1000 | -NOPERM     | -NOPERM     | 4
            SSCAN s 7 COUNT 32        | $8 run_id:a | $8 run_id:a | 0
            SSCAN s 7 COUNT 32        | $8 run_id:a | $8 run_id:b | 4
            SSCAN s 7 COUNT 32        | -NOPERM     | -NOPERM     | 4
            TYPE t                    | $8 run_id:a | $8 run_id:b | 4
            TYPE t                    | -NOPERM     | -NOPERM     | 0
            """)
    void afterABrokenConnectionACursorGoesOnOnlyAtTheSameServer(String broken, String before, String after, int code) {
        canned.on("INFO", before)
                .on("SCAN 0", "*2 $1 5 *1 $1 s")
                .on("SCAN 5", "*2 $1 0 *1 $1 t")
                .on("PTTL", ":-1")
                .on("TYPE s", "+set")
                .on("TYPE t", "+none")
                .on("SSCAN s 0", "*2 $1 7 *1 $1 m")
                .on("SSCAN s 7", "*2 $1 0 *1 $1 n")
                .breakAt(broken, () -> canned.on("INFO", after));
        Run run = expect(code, "import --in-flight 1 -o json", "redis://" + canned.address());
        assertThat(json(run).get("complete").getAsBoolean()).isEqualTo(code == 0);
    }

    @Test
    void eachDatabaseGoesToItsNumber() {
        canned.on("SELECT", "+OK")
                .on("SCAN", "*2 $1 0 *1 $1 s")
                .on("PTTL", ":-1")
                .on("TYPE", "+set")
                .on("SSCAN", "*2 $1 0 *1 $1 m");
        String url = "redis://" + canned.address();
        assertThat(expect(6, "import --all-databases", url).err()).contains("does not tell its databases");
        canned.onText("INFO", "# Keyspace\ndb16:keys=1");
        assertThat(expect(6, "import --all-databases", url).err()).contains("only 0 to 15");

        canned.onText("INFO", "# KeyDB\n# Keyspace\ndb0:keys=1\ndb1:keys=1\ndb7:keys=1");
        assertThat(expect(0, "import --all-databases", url).err())
                .contains("database 1 is the strict one", "EXPIREMEMBER")
                .doesNotContain("database 7");
        assertThat(expect(0, "dump").out()).hasLineCount(3).contains("\"database\":1,", "\"database\":7,");
    }

    @Test
    void noFailureShowsThePassword() throws IOException {
        String url = "redis://:hunter2@" + canned.address();
        List<Run> runs = new ArrayList<>(List.of(
                expect(6, "import -o json", url),
                expect(2, "import -o json", url, url),
                expect(2, "import", url + "/x"),
                expect(2, "import", url.replace("2@", "2%@"))));
        canned.close();
        runs.add(expect(4, "import -o json", url));
        assertThat(runs)
                .allSatisfy(
                        run -> assertThat(run.out() + run.err()).isNotEmpty().doesNotContain("hunter2"));
    }

    @Test
    void functionsComeWithAllKeysOrAreNamedAsMissing() {
        String url = "redis://" + canned.address();
        canned.on("SCAN", "*2 $1 0 *0").on("FUNCTION LIST", "-NOPERM").onText("INFO", "number_of_libraries:1");
        assertThat(expect(6, "import", url).err()).contains("functions were not imported");
        assertThat(expect(0, "import --match a*", url).err()).contains("only an import of all keys");
    }
}
