package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.DotKv;
import io.dotkv.client.data.Content;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A number that Redis increments is the same for gRPC, which also serves HTTP and the command line. */
@Tag("integration")
class OneValueTest {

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

    @Test
    void aDumpHasAnIncrementedKeyAsItsValue() {
        try (RespClient redis = RedisNodes.shared().client(0)) {
            redis.call("INCRBY", "one:dumped", 3);

            Run dump = Run.of(
                    "dump",
                    "--prefix",
                    "one:dumped",
                    "-e",
                    "127.0.0.1:" + RedisNodes.shared().node(1).port());

            assertThat(dump.out()).contains("\"value\":\"3\"").doesNotContain("counter");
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
