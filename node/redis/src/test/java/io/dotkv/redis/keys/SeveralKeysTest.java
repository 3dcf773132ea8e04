package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on several keys, in both databases. */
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
            MSETEX 2 $a 1 $c 2 NX EX 100 > 0
            MSETEX 2 $a 1 $c 2 XX > 0
            MSETEX 2 $a 1 $c 2 EX 0 > -ERR invalid expire time in 'msetex' command
            MSETEX 2 $a 1 $b 2 XX EX 100 > 1
            MSETEX 1 $b 3 KEEPTTL > 1
            MGET $a $b $c > [1, 3, null]
            PERSIST $b > 1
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

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachCommandGetsItsReply(int database) {
        redis.client(1, database).expect(DIALOGUE);
    }

    @ParameterizedTest
    @CsvSource({"MSET a 1 b 2 c 3, OK", "MGET a b c, '[null, null, null]'", "DEL a b c, 0", "EXISTS {t}a {t}b, 0"})
    void aCommandOnEachKeyIsOneOperation(String request, String reply) {
        SessionClient client = redis.client(1, 0);
        redis.pass(Duration.ofMinutes(1));
        int before = redis.operations(1);

        client.expect(request + " > " + reply);

        assertThat(redis.operations(1) - before).isEqualTo(1);
    }

    @Test
    void aDeleteWithALargeCollectionCommitsOnce() {
        SessionClient client = redis.client();
        client.expect("RPUSH large" + " x".repeat(500) + " > 500");
        client.expect("SET small 1 > OK");
        int before = redis.commits();
        redis.undoCommitAfter(0);

        client.expect("DEL small large absent > 2");

        assertThat(redis.commits() - before)
                .as("one that was undone, and its repeat")
                .isEqualTo(2);
        client.expect("EXISTS small large > 0");
    }

    @Test
    void aReadOfThousandsOfKeysIsOneOperation() {
        SessionClient client = redis.client();
        client.expect("MSET k1 v k3000 v > OK");
        int before = redis.operations(0);

        client.expect(IntStream.rangeClosed(1, 3_000)
                .mapToObj(at -> " k" + at)
                .collect(Collectors.joining("", "EXISTS", " > 2")));

        assertThat(redis.operations(0) - before).isOne();
    }

    /** Each key is read by pages of 1,000, and in database 0 is stored by element. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLargeCollectionIsRenamedAndIntersected(int database) {
        SessionClient client = redis.client(2, database);
        client.call("SADD {large}a "
                + IntStream.rangeClosed(1, 1_050).mapToObj(String::valueOf).collect(Collectors.joining(" ")));
        client.expect("EXPIRE {large}a 1000 > 1");
        client.expect("RENAME {large}a {large}b > OK");
        client.expect("EXISTS {large}a > 0");
        client.expect("SINTERCARD 2 {large}b {large}b > 1050");
        client.expect("PERSIST {large}b > 1");
    }

    @ParameterizedTest
    @CsvSource({"RENAME source target, OK, 0, target", "MOVE source 2, 1, 2, source", "MOVE source 1, 1, 1, source"})
    void aMoveLeavesWhatIsWrittenToItsSourceAfterTheCopy(String move, String reply, int database, String target) {
        SessionClient client = redis.client();
        client.expect("SET source copied > OK");
        redis.intrude(onSource("set", "later"), SeveralKeysTest::removes);

        client.expect(move + " > " + reply);

        client.expect("GET source > later");
        redis.client(1, database).expect("GET " + target + " > copied");
    }

    @Test
    void aMoveBetweenListsNeverHoldsAnElementThatItHasNotCopied() {
        SessionClient client = redis.client();
        client.expect("RPUSH source copied > 1");
        redis.intrude(onSource("lpush", "later"), SeveralKeysTest::removes);
        redis.loseCommands(command -> command.verb().equals(Verbs.LPUSH));

        client.call("LMOVE source target LEFT RIGHT");

        client.expect("LRANGE source 0 -1 > [later, copied]");
        client.expect("LRANGE target 0 -1 > [copied]");
    }

    private static Command onSource(String verb, String word) {
        return Command.of(Verbs.named(verb), Key.of("source"), Bytes.utf8(word));
    }

    private static boolean removes(Command command) {
        return List.of(Verbs.DEL, Verbs.DELETE_MOVED, Verbs.LPOP, Verbs.LPOP_MOVED)
                .contains(command.verb());
    }
}
