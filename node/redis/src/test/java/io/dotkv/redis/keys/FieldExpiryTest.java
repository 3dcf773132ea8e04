package io.dotkv.redis.keys;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fields that expire, in an available database and in the strict one. */
class FieldExpiryTest {

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fieldsEndOneByOneAlsoAfterARenameAndTheLastEndsTheKey(int database) {
        SessionClient client = redis.client(0, database);
        client.expect("""
                HSET {h}old a 1 b 2 c 3 > 3
                HEXPIRE {h}old 2 FIELDS 3 a c none > [1, 1, -2]
                HSET {h}old c 4 > 0
                HINCRBY {h}old a 1 > 2
                HGETEX {h}old EX 5 FIELDS 1 b > [2]
                EXPIRE {h}old 1000 > 1
                RENAME {h}old {h} > OK
                HTTL {h} FIELDS 3 a b c > [2, 5, -1]
                HDEL {h} c > 1
                TTL {h} > 1000
                PERSIST {h} > 1
                TTL {h} > -1
                """);
        redis.pass(Duration.ofSeconds(2));
        client.expect("""
                HLEN {h} > 1
                HKEYS {h} > [b]
                """);
        redis.pass(Duration.ofSeconds(3));
        client.expect("TYPE {h} > none");
        redis.pass(Duration.ofSeconds(40));
        client.expect("KEYS * > []");
    }
}
