package io.dotkv.redis.keys;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectCommandsTest {
    private final SimulatedRedis redis = new SimulatedRedis();

    @AfterEach
    void close() {
        redis.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aKeyHasTheEncodingOfRedisAndASizeThatFollowsItsContent(int database) {
        redis.client(0, database).expect("""
                OBJECT ENCODING k > null
                OBJECT REFCOUNT k > null
                OBJECT IDLETIME k > null
                MEMORY USAGE k > null
                SET k 12 > OK
                OBJECT ENCODING k > int
                OBJECT REFCOUNT k > 1
                MEMORY USAGE k > 27
                SADD s 1 2 > 2
                OBJECT ENCODING s > intset
                SADD s %s > 1
                OBJECT ENCODING s > hashtable
                RPUSH l%s > 100
                OBJECT ENCODING l > listpack
                MEMORY USAGE l SAMPLES 0 > 3001
                MEMORY USAGE l SAMPLES -1 > -ERR syntax error
                OBJECT ENCODING > -ERR wrong number of arguments for 'object|encoding' command
                MEMORY SWEEP > -ERR unknown subcommand 'SWEEP'. Try MEMORY HELP.
                """.formatted("x".repeat(65), " 123456".repeat(100)));
    }

    @Test
    void aReadThroughAnyNodeEndsTheIdleTimeAndALookAtTheKeyDoesNot() {
        SessionClient client = redis.client();
        client.expect("SET k v > OK");
        for (int node = 0; node < 3; node++) {
            redis.pass(Duration.ofSeconds(3));
            client.expect("OBJECT IDLETIME k > 3\nTTL k > -1\nTYPE k > string\nEXISTS k > 1\nOBJECT IDLETIME k > 3");
            redis.client(node, 0).expect("GET k > v");
            client.expect("OBJECT IDLETIME k > 0");
        }
    }
}
