package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on several bitmaps, HyperLogLogs and sets of places, and floats beside other commands. */
class ValueCommandsTest {

    private static final String DIALOGUE = """
            MSET $a abc $b A > OK
            BITOP OR $a $b $a $none > 3
            GET $a > abc
            BITOP AND $c $a $b > 3
            BITCOUNT $c > 2
            BITOP NOT $c $none > 0
            EXISTS $c > 0
            PFADD $h x y > 1
            PFADD $i y z > 1
            PFCOUNT $h $i $none > 3
            PFMERGE $h $i $a > -WRONGTYPE Key is not a valid HyperLogLog string value.
            PFMERGE $i $h > OK
            PFCOUNT $i > 3
            GEOADD $g 13.4 52.5 berlin 2.35 48.86 paris 13.06 52.4 potsdam > 3
            GEORADIUS $g 13 52 100 km ASC > [potsdam, berlin]
            GEORADIUSBYMEMBER $g berlin 1000 km STOREDIST $d > 3
            ZRANGE $d 20 30 BYSCORE > [potsdam]
            GEOSEARCHSTORE $d $g BYPOLYGON 3 0 40 0 60 10 50 > 1
            GEORADIUS $g 0 0 1 m STORE $d > 0
            EXISTS $d > 0
            INCRBYFLOAT $f 0.5 > 0.5
            KEYS $f > [$f]
            EXPIRE $f 100 > 1
            INCRBYFLOAT $f 1.5 > 2
            INCR $f > 3
            PERSIST $f > 1
            APPEND $f 0 > 2
            GET $f > 30
            DUMP $none > null
            RESTORE $a 0 junk > -BUSYKEY Target key name already exists.
            RESTORE $a 0 junk REPLACE > -ERR DUMP payload version or checksum are wrong
            GET $a > abc
            """.replace("$", "{values}");

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachCommandGetsItsReply(int database) {
        SessionClient client = redis.client(1, database);
        client.expect(DIALOGUE);
        assertThat(client.exec("GEORADIUS {values}g 13 52 100 km STORE {values}d", "PFCOUNT {values}h"))
                .isEqualTo("[2, 2]");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1_001})
    void onlyTheDumpOfALargeKeyTakesALatch(int elements) {
        SessionClient client = redis.client();
        client.expect("RPUSH k" + " v".repeat(elements) + " > " + elements);
        int before = redis.operations(0);
        String payload = client.call("DUMP k");
        assertThat(redis.operations(0) - before == 2).isEqualTo(elements == 3);
        assertThat(client.exec("DUMP k")).isEqualTo("[" + payload + "]");
    }

    @Test
    void aSmallValueIsReplacedByOneCommandWithoutALatch() {
        SessionClient client = redis.client();
        client.expect("RPUSH list a b > 2\nSET k v > OK");
        client.send("DUMP list");
        Bytes payload = ReplyParts.bytes(client.reply());
        int before = redis.operations(0);

        client.send(
                List.of(Bytes.utf8("RESTORE"), Bytes.utf8("k"), Bytes.utf8("90000"), payload, Bytes.utf8("REPLACE")));

        assertThat(client.read()).isEqualTo("OK");
        assertThat(redis.operations(0) - before).isOne();
        client.expect("LLEN k > 2\nLINDEX k 1 > b\nTTL k > 90");
    }

    @Test
    void aRestoredKeyIsIdleUntilItIsReadOrWritten() {
        SessionClient client = redis.client();
        client.expect("SET k v > OK");
        client.send("DUMP k");
        Bytes payload = ReplyParts.bytes(client.reply());
        for (String use : List.of("GET k > v", "SET k w > OK")) {
            client.send(Stream.of("RESTORE", "k", "0", "", "REPLACE", "IDLETIME", "500")
                    .map(word -> word.isEmpty() ? payload : Bytes.utf8(word))
                    .toList());
            assertThat(client.read()).isEqualTo("OK");
            client.expect("OBJECT IDLETIME k > 500\n" + use + "\nOBJECT IDLETIME k > 0");
        }
    }
}
