package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on several keys, in both databases. */
@Tag("integration")
class SeveralKeysTest {

    /** A command and its reply on each line. A dollar sign stands for a tag. */
    private static final String DIALOGUE = """
            MSET $a ohmytext $b mynewtext > OK
            MSETNX $a 1 $c 2 > 0
            MGET $a $c > [ohmytext, null]
            LCS $a $b > mytext
            LCS $a $b IDX MINMATCHLEN 4 > [matches, [[[4, 7], [5, 8]]], len, 6]
            RENAMENX $a $b > 0
            COPY $a $b REPLACE > 1
            RENAME $c $d > -ERR no such key
            DEL $a $b $c > 2
            SADD $s x y z > 3
            SMOVE $s $t y > 1
            ZADD $z 1 x 2 y 5 w > 3
            SINTER $s $t > []
            SUNIONSTORE $u $s $t > 3
            SDIFF $u $s > [y]
            ZUNION 2 $z $s WEIGHTS 2 3 WITHSCORES > [z, 3, y, 4, x, 5, w, 10]
            ZINTERSTORE $z 2 $z $u AGGREGATE MAX > 2
            ZRANGESTORE $r $z 2 +inf BYSCORE > 1
            ZMPOP 2 $none $r MIN > [$r, [[y, 2]]]
            BZPOPMAX $z 0 > [$z, y, 2]
            SDIFFSTORE $u $s $s > 0
            EXISTS $u $r $s > 1
            RPUSH $l 3 10 2 > 3
            SORT $l DESC LIMIT 0 2 > [10, 3]
            LMOVE $l $s LEFT LEFT > -WRONGTYPE Operation against a key holding the wrong kind of value
            RPOPLPUSH $l $l > 2
            BLMPOP 0 1 $l LEFT COUNT 5 > [$l, [2, 3, 10]]
            BLPOP $l 0.001 > null
            SET $n 1 EX 1000 > OK
            INCR $n > 2
            PERSIST $n > 1
            KEYS $[n-s] > [$n, $s]
            """.replace("$", "{several}");

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachCommandGetsItsReply(int database) {
        try (RespClient client = RedisNodes.shared().client(1)) {
            client.call("SELECT", database);
            DIALOGUE.lines()
                    .map(line -> line.split(" > ", -1))
                    .forEach(both -> assertThat(client.text((Object[]) both[0].split(" ", -1)))
                            .as(both[0])
                            .isEqualTo(both[1]));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void waitersAreServedInOrderBeforeThePusherIsAnsweredAndOneThatHasGoneTakesNothing(int database) {
        try (RespClient pusher = RedisNodes.shared().client(0);
                RespClient mover = RedisNodes.shared().client(0);
                RespClient last = RedisNodes.shared().client(0)) {
            Stream.of(pusher, mover, last).forEach(client -> client.call("SELECT", database));
            try (RespClient gone = RedisNodes.shared().client(0)) {
                gone.call("SELECT", database);
                int others = blocked(pusher);
                block(gone, pusher, "BLPOP", "{line}in", 0);
                block(mover, pusher, "BLMOVE", "{line}in", "{line}out", "LEFT", "LEFT", 0);
                block(last, pusher, "BLPOP", "{line}in", 0);
                assertThat(pusher.call(
                                "CLIENT",
                                "KILL",
                                "ADDR",
                                "127.0.0.1:" + gone.socket().getLocalPort()))
                        .isEqualTo(1L);
                Until.isTrue(Duration.ofMinutes(1), "it has gone", () -> blocked(pusher) <= others + 2);
            }
            assertThat(pusher.call("RPUSH", "{line}in", "a", "b", "c")).isEqualTo(3L);
            assertThat(pusher.text("LRANGE", "{line}in", 0, -1)).isEqualTo("[c]");
            assertThat(mover.read()).isEqualTo("a");
            assertThat(last.read()).isEqualTo(List.of("{line}in", "b"));
        }
    }

    private static void block(RespClient client, RespClient observer, Object... words) {
        int before = blocked(observer);
        client.send(words);
        Until.isTrue(Duration.ofMinutes(1), "it waits", () -> blocked(observer) > before);
    }

    private static int blocked(RespClient observer) {
        return Integer.parseInt(observer.text("INFO", "clients").replaceAll("(?s).*blocked_clients:(\\d+).*", "$1"));
    }
}
