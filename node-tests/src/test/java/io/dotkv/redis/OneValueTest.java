package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.DotKv;
import io.dotkv.client.data.Content;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A number that Redis increments is the same for gRPC, which also serves HTTP and the command line. */
@Tag("integration")
class OneValueTest {

    @TempDir
    Path folder;

    private static void awaitAllReplicas() {
        String endpoint = "127.0.0.1:" + RedisNodes.shared().node(1).port();
        assertThat(Run.of("cluster", "converge", "--wait", "-e", endpoint).exitCode())
                .isZero();
    }

    @Test
    void aGetSeesIncrementsAndAPutReplacesThem() {
        try (RespClient redis = RedisNodes.shared().client(0);
                DotKv db =
                        DotKv.connect("127.0.0.1:" + RedisNodes.shared().node(1).port())) {
            redis.call("SET", "one:stock", 10);
            redis.call("DECRBY", "one:stock", 3);
            assertThat(db.keys().get("one:stock").values()).containsExactly("7");
            assertThat(db.types().read("one:stock").content().register()).containsExactly("7");

            db.keys().put("one:stock", "50");
            assertThat(redis.call("GET", "one:stock")).hasToString("50");

            redis.call("INCR", "one:stock");
            db.keys().update("one:stock", values -> values.getFirst() + "0");
            assertThat(redis.call("GET", "one:stock")).hasToString("510");
        }
    }

    @Test
    void anIncrementBetweenAReadAndItsPutDoesNotDoubleTheNumber() {
        try (RespClient redis = RedisNodes.shared().client(0);
                DotKv db =
                        DotKv.connect("127.0.0.1:" + RedisNodes.shared().node(1).port())) {
            redis.call("INCRBY", "one:race", 1_000);
            GetResult<String> read = db.keys().get("one:race");
            redis.call("INCR", "one:race");
            awaitAllReplicas();

            db.keys().put("one:race", "2000", read.context());

            assertThat(redis.call("GET", "one:race")).hasToString("2000");
        }
    }

    @Test
    void aFieldOfAHashHasOneValue() {
        try (RespClient redis = RedisNodes.shared().client(0);
                DotKv db =
                        DotKv.connect("127.0.0.1:" + RedisNodes.shared().node(1).port())) {
            redis.call("HSET", "one:hash", "f", 10);
            redis.call("HINCRBY", "one:hash", "f", -3);
            Content<String> field = db.types().read("one:hash").content().field("f");
            assertThat(field.lastWrite()).hasValue("7");
            assertThat(field.types()).hasSize(1);
            awaitAllReplicas();

            db.types()
                    .update("one:hash", change -> change.field("f").lastWrite().put("50"));

            assertThat(redis.call("HGET", "one:hash", "f")).hasToString("50");
        }
    }

    private static String endpoint() {
        return "127.0.0.1:" + RedisNodes.shared().node(1).port();
    }

    private Run load(String lines) throws IOException {
        return Run.of(
                "load", Files.writeString(folder.resolve("dump.jsonl"), lines).toString(), "-e", endpoint());
    }

    @Test
    void anIncrementedKeyIsStillACounterAndAValueAfterADumpAndALoad() throws IOException {
        try (RespClient redis = RedisNodes.shared().client(0);
                DotKv db = DotKv.connect(endpoint())) {
            redis.call("INCRBY", "one:dumped", 3);
            redis.call("EXPIREAT", "one:dumped", 4_000_000_000L);
            redis.call("SET", "one:loaded", "other");
            awaitAllReplicas();

            String dump =
                    Run.of("dump", "--prefix=one:dumped", "-e", endpoint()).out();
            assertThat(dump).contains("\"content\":{\"counter\":{\"value\":\"3\"}", "\"incremented\":true");
            assertThat(Run.of("dump", "--prefix=one:dumped", "--local", "-e", endpoint())
                            .out())
                    .isEqualTo(dump);
            assertThat(Run.of("dump", "--prefix=one:dumped", "--format=tsv", "-e", endpoint())
                            .out())
                    .isEqualTo("one:dumped\t3\n");
            assertThat(load(dump.replace("dumped", "loaded").repeat(2)).exitCode())
                    .isZero();

            assertThat(db.types().counter("one:loaded")).isEqualTo(3);
            assertThat(db.keys().get("one:loaded").values()).containsExactly("3");
            assertThat(redis.call("EXPIRETIME", "one:loaded")).hasToString("4000000000");
            assertThat(load("{\"key\":\"k\",\"value\":\"1\",\"incremented\":true}")
                            .err())
                    .contains("a counter and nothing else");
        }
    }

    @Test
    void aLoadOfACounterIsExactOverIncrements() throws IOException {
        try (RespClient redis = RedisNodes.shared().client(0)) {
            redis.call("SET", "one:over2", 10);
            redis.call("INCRBY", "one:over1", 5);
            redis.call("INCRBY", "one:over2", 5);
            redis.call("HSET", "one:over3", "b", 5, "c", 10);
            Stream.of("a", "b", "c").forEach(field -> redis.call("HINCRBY", "one:over3", field, 5));
            awaitAllReplicas();

            String lines = """
                    {"key":"one:over1","content":{"register":{"values":[{"value":"10"}]},COUNTER}}
                    {"key":"one:over2","content":{COUNTER}}
                    {"key":"one:over3","content":{"map":{"fields":{"a":{TEN,COUNTER},"b":{TEN,COUNTER},"c":{COUNTER}}}}}
                    """.replace("COUNTER", "\"counter\":{\"value\":\"-3\"}")
                    .replace("TEN", "\"lastWrite\":{\"value\":\"10\"}");
            assertThat(load(lines).exitCode()).isZero();
            awaitAllReplicas();

            assertThat(redis.call("GET", "one:over1")).hasToString("7");
            assertThat(redis.call("GET", "one:over2")).hasToString("7");
            assertThat(Stream.of("a", "b", "c").map(field -> String.valueOf(redis.call("HGET", "one:over3", field))))
                    .containsExactly("7", "7", "-3");
        }
    }

    @Test
    void aKeyThatWasOnlyIncrementedIsFoundAndIsStillACounter() {
        try (RespClient redis = RedisNodes.shared().client(0);
                DotKv db =
                        DotKv.connect("127.0.0.1:" + RedisNodes.shared().node(1).port())) {
            redis.call("INCRBY", "one:views", 3);
            db.keys().put("one:views", "0", PutOptions.DEFAULT.ifAbsent());
            assertThat(db.keys().get("one:views").values()).containsExactly("3");
            assertThat(db.types().counter("one:views")).isEqualTo(3);

            db.keys().delete("one:views", db.keys().get("one:views").context());
            assertThat(redis.call("EXISTS", "one:views")).hasToString("0");
        }
    }
}
