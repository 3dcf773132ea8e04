package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the commands of these tests, a question mark stands for a name that no key can have. */
class PlaceholdersTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 4001", "1, 0", "1, 70000", "5, 0", "5, 4097"})
    void aNameThatNoKeyCanHaveIsAbsentAndCannotBeWritten(int database, int length) {
        SessionClient client = redis.client(0, database);
        String name = "n".repeat(length);

        client.expect("""
                RPUSH list a > 1
                SADD set a > 1
                GET ? > null
                TTL ? > -2
                SET ? v XX > null
                DEL ? none ? > 0
                EXISTS ? list ? set > 2
                SUNION set ? > [a]
                RENAME ? list > -ERR no such key
                MOVE ? 2 > 0
                BLPOP ? 0.01 > null
                XREAD BLOCK 10 STREAMS ? $ > null
                WATCH ? list > OK""".replace("?", name));
        assertThat(client.exec("GET " + name, "LLEN list", "DEL " + name)).isEqualTo("[null, 1, 0]");

        Stream.of("SET ? v", "MSET new 1 ? 2", "RENAME list ?", "RPOPLPUSH list ?", "SMOVE set ? a", "COPY set ? DB 2")
                .forEach(write -> assertThat(client.call(write.replace("?", name)))
                        .as(write)
                        .isEqualTo("-ERR a key has 1 to 4000 bytes, not " + length));
        client.expect("EXISTS list set > 2\nDBSIZE > 2");

        client.block("BLPOP " + name + " jobs 0");
        redis.client(1, database).expect("RPUSH jobs j > 1");
        assertThat(client.read()).isEqualTo("[jobs, j]");
    }
}
