package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Commands on more elements than one write takes, beside other clients and under faults. */
class LongCommandsTest {

    private static final int MANY = 17_000;

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    private final SessionClient client = redis.client();
    private final SessionClient other = redis.client(1, 0);

    private static String many(IntFunction<String> words) {
        return IntStream.range(0, MANY).mapToObj(words).collect(Collectors.joining(" ", " ", ""));
    }

    private static boolean names(Command command, String word) {
        return command.arguments().contains(Bytes.utf8(word));
    }

    @Test
    void othersWaitOnlyForTheKeyAndNeverSeeAPart() {
        redis.delayCommands(step -> names(step, "m9000"), Duration.ofSeconds(1));
        client.send("SADD {t}long" + many(at -> "m" + at));
        redis.pass(Duration.ofMillis(500));

        assertThat(other.exec("INCR {t}a", "INCR {t}b")).isEqualTo("[1, 1]");
        assertThat(client.hasReply()).isFalse();
        other.expect("SCARD {t}long > 17000");
        assertThat(client.read()).isEqualTo("17000");
    }

    @Test
    void aTransactionThatHasSpilledWakesTheClientsOfItsLaterKeys() {
        other.block("BLPOP jobs 0");

        assertThat(client.exec("SADD long" + many(at -> "m" + at), "RPUSH jobs a", "RPUSH jobs b"))
                .isEqualTo("[17000, 1, 2]");

        redis.pass(Duration.ofMillis(50));
        assertThat(other.hasReply()).isTrue();
        assertThat(other.read()).isEqualTo("[jobs, a]");
    }

    @Test
    void moreItemsThanOneReplyOfAReplicaAreSortedAndPicked() {
        client.expect("RPUSH list" + many(at -> "" + at % 2) + " > 17000\nSADD one m > 1");

        assertThat(client.call("SORT list" + " GET #".repeat(16)).split(",")).hasSize(16 * MANY);
        assertThat(client.call("SORT list" + " GET #".repeat(500))).startsWith("-ERR sorting needs more than the");
        assertThat(client.call("SRANDMEMBER one -260000").split(",")).hasSize(260_000);
    }

    @Test
    void aWatchedTransactionSpillsAndCommitsOnce() {
        client.expect("WATCH long > OK");
        int before = redis.commits();

        assertThat(client.exec("SADD long" + many(at -> "m" + at), "SCARD long"))
                .isEqualTo("[17000, 17000]");

        assertThat(redis.commits() - before).isEqualTo(1);
    }

    @Test
    void aConditionOnManyFieldsSetsAllOfThemOrNone() {
        String fields = " FIELDS " + MANY + many(at -> "f" + at + " v");
        client.expect("HSET taken f16999 old > 1");

        assertThat(client.call("HSETEX taken FNX" + fields)).isEqualTo("0");
        assertThat(client.call("HSETEX free NX FNX EX 100" + fields)).isEqualTo("1");

        client.expect("HLEN taken > 1\nHLEN free > 17000\nHTTL free FIELDS 1 f16999 > [100]");
    }

    @Test
    void aClaimTakesAnyNumberOfIds() {
        client.expect("XADD s 1-0 a b > 1-0\nXADD s 1-16999 c d > 1-16999\nXGROUP CREATE s g 0 > OK");

        assertThat(client.call("XCLAIM s g c 0" + many(at -> "1-" + at) + " FORCE JUSTID"))
                .isEqualTo("[1-0, 1-16999]");
        assertThat(client.call("XCLAIM s g d 0" + many(at -> "1-" + at) + " bad"))
                .startsWith("-ERR Unrecognized");

        client.expect("XPENDING s g > [2, 1-0, 1-16999, [[c, 2]]]");
    }

    @Test
    void aBadWordAtTheEndChangesNothing() {
        assertThat(client.call("ZADD z" + many(at -> at + " m" + at) + " bad last"))
                .isEqualTo("-ERR value is not a valid float");
        client.expect("EXISTS z > 0\nXADD s 1-1 a b > 1-1");
        assertThat(client.call("XDEL s" + many(at -> "1-" + at) + " bad")).startsWith("-ERR Invalid stream ID");
        client.expect("XLEN s > 1");
    }

    @Test
    void aPopThatAFaultCutsShortRemovesNothing() {
        client.call("RPUSH q" + many(at -> "j"));
        AtomicInteger steps = new AtomicInteger();
        redis.loseCommands(
                step -> step.verb().equals(Verbs.LPOP) && names(step, "1000") && steps.incrementAndGet() > 12);

        assertThat(client.call("LPOP q " + MANY)).startsWith("-TRYAGAIN");

        client.expect("LLEN q > " + MANY);
    }

    @Test
    void aLargeRenameCommitsOnceAndRunsAgainIfThatIsUndone() {
        client.call("RPUSH q" + many(at -> at + "x".repeat(300)));
        int before = redis.commits();
        redis.undoCommitAfter(0);

        client.expect("RENAME q r > OK\nEXISTS q > 0\nLLEN r > " + MANY);
        assertThat(redis.commits() - before).isEqualTo(2);
    }

    @Test
    void withoutSpillsAPopThatAFaultCutsShortRepliesWhatItHasRemoved() {
        redis.refuseSpills();
        client.call("RPUSH q" + many(at -> "j"));
        AtomicInteger steps = new AtomicInteger();
        redis.loseCommands(
                step -> step.verb().equals(Verbs.LPOP) && names(step, "1000") && steps.incrementAndGet() > 12);

        client.send("LPOP q " + MANY);

        assertThat(((Reply.Items) client.reply()).items()).hasSize(12_000);
        client.expect("LLEN q > 5000");
    }

    /** The second commit is the last, and has the delete of the source. */
    @Test
    void withoutSpillsALargeRenameRepeatsTheWritesOfAnUndoneCommit() {
        redis.refuseSpills();
        client.call("RPUSH q" + many(at -> at + "x".repeat(300)));
        int before = redis.commits();
        redis.undoCommitAfter(1);

        client.expect("RENAME q r > OK\nEXISTS q > 0\nLLEN r > " + MANY);
        assertThat(redis.commits() - before).isEqualTo(3);
        assertThat(client.call("LINDEX r -1")).startsWith((MANY - 1) + "x");
    }

    @Test
    void withoutSpillsAPopWhoseStepPicksOtherMembersTheSecondTimeLosesNone() {
        redis.refuseSpills();
        client.call("SADD s" + many(at -> "m" + at));
        redis.undoCommitAfter(1);

        client.send("SPOP s " + (MANY - 1));

        int popped = ((Reply.Items) client.reply()).items().size();
        assertThat(popped).isBetween(1_000, MANY / 2);
        client.expect("SCARD s > " + (MANY - popped));
    }

    @Test
    void withoutSpillsTheErrorAfterAFaultTellsWhetherAnythingStays() {
        redis.refuseSpills();
        redis.loseCommands(step -> step.verb().equals(Verbs.RPUSH) && (names(step, "a0") || names(step, "b12500")));

        assertThat(client.call("RPUSH small" + many(at -> "a" + at))).startsWith("-TRYAGAIN");
        assertThat(client.call("RPUSH large" + many(at -> "b" + at)))
                .startsWith("-UNKNOWN The command was applied in part.");
        client.expect("LLEN small > 0\nLLEN large > 12000");
    }
}
