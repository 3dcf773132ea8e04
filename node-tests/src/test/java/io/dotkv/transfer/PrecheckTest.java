package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.redis.ValkeyServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code dotkv precheck} on a real Valkey, on its file, and on files of settings. */
@Tag("integration")
final class PrecheckTest {

    private static final String LIBRARY = """
            #!lua name=shop
            -- redis.call('DEBUG', 'SLEEP')
            redis.register_function('f', function(keys)
              redis.call('OBJECT', 'ENCODING', keys[1])
              return redis.pcall("JSON.GET", keys[1]), redis.call('memory', 'stats')
            end)
            """;

    @TempDir
    Path folder;

    private static Run precheck(int exitCode, Object... words) {
        Run run = Run.of(Stream.concat(Stream.of("precheck"), Stream.of(words).map(String::valueOf))
                .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        assertThat(run.out() + run.err()).doesNotContain("hunter2");
        return run;
    }

    private static List<String> texts(Run run, String list) {
        JsonObject result = JsonParser.parseString(run.out()).getAsJsonObject();
        return result.getAsJsonArray(list).asList().stream()
                .map(each -> each.isJsonObject() ? each.getAsJsonObject().get("message") : each)
                .map(JsonElement::getAsString)
                .toList();
    }

    @Test
    void aServerAndItsFileGiveTheSameObstaclesAndOptions() throws IOException {
        Path config = Files.writeString(folder.resolve("valkey.conf"), """
                requirepass hunter2
                databases 20
                maxmemory 1gb
                maxmemory-policy allkeys-lfu
                """);
        try (ValkeyServer server = ValkeyServer.start(folder, "--include", config.toString(), "--requirepass", "");
                RespClient valkey = server.client()) {
            valkey.call("CONFIG", "SET", "requirepass", "hunter2");
            valkey.call("FUNCTION", "LOAD", LIBRARY);
            valkey.call("MSET", "", "x", "k".repeat(4001), "x", "k".repeat(4000), "x");
            valkey.call("RPUSH", "huge", "x".repeat((16 << 20) + 1));
            valkey.call("ZADD", "ranks", 1, "m".repeat((1 << 20) + 1));
            valkey.call("SELECT", 15);
            valkey.call("RPUSH", "pages", "small", "p".repeat((1 << 20) + 1));
            valkey.call("COPY", "pages", "pages", "DB", 1);
            valkey.call("COPY", "pages", "pages", "DB", 16);
            valkey.call("SWAPDB", 3, 4);
            valkey.call("SAVE");
            Run live = precheck(14, "redis://:hunter2@127.0.0.1:" + server.port(), "-ojson");
            Run ofFile = precheck(14, folder.resolve("dump.rdb"), "--config", config, "-ojson");

            assertThat(valkey.text("INFO", "persistence")).contains("rdb_changes_since_last_save:0");
            assertThat(texts(live, "obstacles").getFirst())
                    .startsWith("DotKV lacks SWAPDB, which was called 1 time. Use");
            assertThat(texts(live, "obstacles").stream().skip(1))
                    .containsExactlyInAnyOrderElementsOf(texts(ofFile, "obstacles"))
                    .hasSize(7);
            assertThat(String.join("\n", texts(ofFile, "obstacles")))
                    .contains("JSON.GET, which the library shop", "MEMORY STATS", "database 16 is in use")
                    .contains("name of 0 bytes", "name of 4,001 bytes", "'huge'", "'ranks'");
            assertThat(String.join("\n", texts(live, "notes"))).contains("lacks SAVE", "--certs");
            assertThat(texts(live, "options"))
                    .isEqualTo(texts(ofFile, "options"))
                    .containsExactly(
                            "--redis-strict-database 14",
                            "--redis-maxmemory-policy 0=allkeys-lfu,1=allkeys-lfu,15=allkeys-lfu",
                            "--redis-maxmemory 0=172mb,1=427mb,15=427mb");
            precheck(6, "redis://:hunter22@127.0.0.1:" + server.port());
            precheck(2, "redis:/:hunter2@127.0.0.1");
        }
        byte[] whole = Files.readAllBytes(folder.resolve("dump.rdb"));
        Path packed = folder.resolve("dump.rdb.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            out.write(whole);
        }
        assertThat(precheck(14, packed).out()).contains("'huge'");
        Files.writeString(folder.resolve("appendonly.aof"), "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n");
        assertThat(precheck(0, folder).out()).contains("after the snapshot were not checked");
        Path cut = Files.write(folder.resolve("cut.rdb"), Arrays.copyOf(whole, 100));
        assertThat(precheck(6, cut).err()).contains("is cut");
    }

    @Test
    void eachDatabaseGetsTheRuleThatItsKeysAndTheCommandsSuggest() throws IOException {
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client()) {
            valkey.call("SET", "page", "x");
            valkey.call("RPUSH", "bull:{mail}:wait", 1);
            valkey.call("COPY", "bull:{mail}:wait", "bull:mail:wait", "DB", 2);
            valkey.call("COPY", "bull:{mail}:wait", "carts", "DB", 3);
            for (int page = 0; page < 1_000; page++) {
                valkey.call("COPY", "page", "{\"in\":{\"v\":1},\"page\":" + page + "}", "DB", 4);
            }
            valkey.call("SAVE");
            String url = "redis://127.0.0.1:" + server.port();

            assertThat(precheck(0, url, "-oraw").out())
                    .isEqualTo(precheck(0, folder.resolve("dump.rdb"), "-oraw").out())
                    .isEqualTo("--partition-by 2=database,4=key\n");
            valkey.call("EVAL", "return 1", 0);
            assertThat(precheck(0, url).out())
                    .contains("2=database, because it has a job queue", "2=database,3=database,4=key");
        }
        Path ofCluster = Files.writeString(folder.resolve("cluster.conf"), "cluster-enabled yes");
        assertThat(texts(precheck(0, folder.resolve("dump.rdb"), "--config", ofCluster, "-ojson"), "rules"))
                .hasSize(4)
                .allMatch(rule -> rule.contains("=slot"));
    }

    @Test
    void aServerThatHidesItsSettingsIsCheckedAsFarAsItCanBe() throws IOException {
        try (CannedRedis hosted = new CannedRedis()
                .on("SCAN", "*2 $1 0 *1 $1 j")
                .on("TYPE", "+ReJSON-RL")
                .on("PTTL", ":-1")
                .on("MODULE LIST", "*1 *2 $4 name $6 ReJSON")
                .on("FUNCTION", "-NOPERM")) {
            hosted.onText("INFO", """
                    maxmemory:2097152
                    maxmemory_policy:volatile-lrm
                    cmdstat_json.set:calls=2,usec=1
                    cmdstat_ft.search:calls=0,usec=0
                    # Keyspace
                    db0:keys=1
                    """);
            hosted.onText("CLIENT LIST", "id=1 db=1 sub=0");
            assertThat(precheck(14, "redis://" + hosted.address()).out())
                    .contains("JSON.SET", "type ReJSON-RL", "module ReJSON", "its functions", "its settings")
                    .contains("selected by a client", "--redis-strict-database 15", "0=volatile-lru", "0=1mb")
                    .doesNotContain("FT.SEARCH");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aNodeTakesWhatIsPrintedForAFileOfSettings(String charset) throws IOException {
        Files.createDirectory(folder.resolve("more of it"));
        Files.writeString(folder.resolve("more of it/b.conf"), "maxmemory 3GB\ninclude ../last");
        Files.writeString(folder.resolve("more of it/a.conf"), "maxmemory 2g\nslowlog-max-len 128");
        Files.writeString(folder.resolve("last"), "cluster-enabled YES");
        Path config =
                Files.writeString(folder.resolve("redis.conf"), """
                \uFEFF# It's a comment.
                  MaxMemory\t1k
                slowlog-max-len 7
                maxmemory-policy "allkeys-\\x6cru"
                notify-keyspace-events 'K$x'
                user ada on ">hunter2 \\" #" ~* +@all
                rename-command CONFIG hunter2
                lua-time-limit 0
                include "more of it/*.conf"
                """.replace("\n", "\r\n"), Charset.forName(charset));
        Path options = Files.writeString(
                folder.resolve("options"),
                precheck(0, "--config", config, "-oraw").out());
        assertThat(Files.readAllLines(options))
                .containsExactly(
                        "--redis-maxmemory-policy 0=allkeys-lru",
                        "--redis-maxmemory 0=3072mb",
                        "--redis-keyspace-events 'K$x'",
                        "--redis-cluster");
        Run check = Run.of("node", "--check", "--redis=127.0.0.1:0", "--data=" + folder.resolve("data"), "@" + options);
        assertThat(check.exitCode()).as(check.err()).isZero();
        assertThat(texts(precheck(0, "--config", config, "-ojson"), "settings"))
                .containsExactly("CONFIG SET busy-reply-threshold 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "requirepass \"hunter2",
                "hunter2",
                "maxmemory=hunter2 1",
                "maxmemory = 1gb",
                "maxmemory 1.5gb",
                "maxmemory 1gb # hunter2",
                "maxmemory-policy hunter2",
                "include redis.conf",
                "include absent.conf"
            })
    void aLineThatRedisWouldRefuseIsNamedButNotQuoted(String line) throws IOException {
        Path config = Files.writeString(folder.resolve("redis.conf"), "port 6379\n" + line);
        assertThat(precheck(2, "--config", config).err()).containsPattern("line 2 of|includes itself");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            user default on nopass sanitize-payload ~* &* +@all | notes +none
            user default on nopass >hunter2 ~*                  | clients log in
            user default off                                    | clients log in
            user ada on nopass                                  | clients log in
            user ada off >hunter2                               | notes +none
            requirepass hunter2; requirepass ""                 | notes +none
            aclfile /etc/redis/users.acl                        | aclfile, which was not read
            maxmemory 2gb                                       | add --redis-maxmemory 0=2048mb.(?s).*options +none
            maxmemory 2gb; maxmemory-policy allkeys-lru         | counts other bytes
            maxclients 10000                                    | notes +none
            maxclients 65000                                    | maxclients is 65,000
            databases 32                                        | only 0 to 15
            include not-copied/*.conf                           | line 1 of .* includes .*not-copied
            include *.none                                      | notes +none
            ; # all is commented out                            | has no directives
            save; bind                                          | notes +none
            commandlog-execution-slower-than 5                  | CONFIG SET slowlog-log-slower-than 5
            sentinel monitor mymaster 10.0.0.1 6379 2           | configures a Sentinel(?s).*options +none
            SENTINEL MONITOR b h 1 2; sentinel monitor a h 1 2  | same keys(?s).*--redis-sentinel-names a,b
            sentinel auth-pass mymaster hunter2                 | clients log in
            """)
    void anOrdinaryConfigurationGetsWhatIsTrueOfIt(String lines, String expected) throws IOException {
        Path config = Files.writeString(folder.resolve("redis.conf"), lines.replace("; ", "\n"));
        assertThat(precheck(0, "--config", config).out()).containsPattern(expected);
    }

    @Test
    void severalFilesAreReadInTheirOrderAndStandInForThoseThatAreIncluded() throws IOException {
        Path common = Files.writeString(
                folder.resolve("redis.conf"),
                "maxmemory 1gb\nmaxmemory-policy allkeys-lru\ninclude /opt/etc/master.conf");
        Path master = Files.writeString(folder.resolve("master.conf"), "maxmemory 2gb");
        assertThat(precheck(0, "--config", common, "--config", master, "-oraw").out())
                .contains("0=allkeys-lru", "0=2048mb");
    }
}
