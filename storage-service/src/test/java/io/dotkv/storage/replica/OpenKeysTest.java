package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridClock;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.OpenKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands on a key that is sealed at random points give the replies and merges of commands that are staged one by one.
 * A second replica writes concurrently.
 */
class OpenKeysTest {
    private static final Key KEY = Key.of("k");
    private static final int SEEDS = Integer.getInteger("dotkv.seeds", 4);
    private static final List<String> ON_ANY_KIND =
            List.of("del", "pexpire 3#", "persist", "pttl", "type", "exists", "set #", "lpush #", "sadd #");
    private static final Requests.Execute.Mode MODE = new Requests.Execute.Mode(
                    Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.FOLDS);

    /** The first command shows the whole key. A random number replaces each {@code #}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "get,incr,incr,incrby #,decrby #,incr,incrbyfloat 1,strlen,getdel,incrby 9223372036854775000,decr",
                "lrange 0 -1,lpush #,rpush # #,lpush # # #,rpush #,lpop,rpop,lpop 2,llen,lindex #,lindex -#,lrem -1 #",
                "lrange 0 -1,lpush #,rpush #,lpush #,lpop,rpop,lpop,lset 0 #,linsert before # #,ltrim 0 #,lpos #",
                "hgetall,hset # #,hset # # # #,hsetnx # #,hincrby # #,hincrby # -#,hdel #,hget #,hlen,hmget # #",
                "hgetall,hset # #,hset # #,hincrby # #,hdel #,hdel #,hincrbyfloat # 1,hpexpire 2# fields 1 #,hlen",
                "smembers,sadd #,sadd # # #,srem #,srem #,scard,sismember #",
                "zrange 0 -1 withscores,zadd # #,zadd # # # #,zadd gt # #,zadd # #,zincrby # #,zrem #,zpopmin,zpopmax,"
                        + "zcard,zscore #,zrank #,zcount # #,zrevrangebyscore # # limit 1 2,zremrangebyrank 0 0",
                "xrange - +,xadd * f #,xadd * f #,xadd maxlen # * f #,xadd maxlen ~ # * f #,.xtrim 0 maxlen #,xlen,"
                        + "xrevrange + - count 2,.xread 0 #"
            })
    void sealsChangeNoReplyAndNoMerge(String commands) {
        List<String> forms = List.of(commands.split(","));
        long folded = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Run open = new Run(seed, forms, true);
            List<String> replies = open.replies();
            List<String> expected = new Run(seed, forms, false).replies();
            int at = Arrays.mismatch(replies.toArray(), expected.toArray());
            int from = Math.max(0, at - 30);
            assertThat(replies.subList(from, at + 1)).as("seed %d", seed).isEqualTo(expected.subList(from, at + 1));
            folded += open.folded;
        }
        assertThat(folded).isGreaterThan(10L * SEEDS);
    }

    @Test
    void aPushAndItsPopCancel() {
        Run run = new Run(0, List.of(), true);
        Stream.of("lpush a", "lpush b", "lpop").forEach(run::atHome);
        run.seal();

        assertThat(run.sent.get(run.home)).hasSize(1);
    }

    @Test
    void aPushAndItsPopStillChangeTheVersion() {
        Run run = new Run(0, List.of(), true);
        run.atHome("lpush a");
        Reply watched = run.atHome(".version");
        Stream.of("lpush b", "lpop").forEach(run::atHome);

        assertThat(run.atHome(".version")).isNotEqualTo(watched);
    }

    @Test
    void aKeyThatWasOnlyReadShowsTheNextWriteOfAnotherReplica() {
        Run run = new Run(0, List.of(), true);
        for (int size = 1; size <= 2; size++) {
            run.run(run.other, "lpush a", null);
            run.other.write();
            run.home.pull(run.other);

            assertThat(run.atHome("llen")).isEqualTo(Reply.of(size));
        }
    }

    private static final class Run {
        final Peer home = new Peer(1);
        final Peer other = new Peer(2);
        final ListMultimap<Peer, Delta> sent = ArrayListMultimap.create();
        final List<String> replies = new ArrayList<>();
        final HybridClock clock = new HybridClock(0);
        final SplittableRandom random;
        final List<String> forms;
        final int numbers;
        final boolean folds;
        OpenKeys keys = new OpenKeys(() -> true);
        long millis = 1_000;
        long folded;

        Run(int seed, List<String> forms, boolean folds) {
            this.random = new SplittableRandom(seed);
            this.forms = forms;
            this.numbers = seed % 2 == 0 ? 4 : 150;
            this.folds = folds;
            List<Peer> both = List.of(home, other);
            both.forEach(peer -> peer.joins(both, Integer.MAX_VALUE));
        }

        List<String> replies() {
            for (int batch = 0; batch < 25; batch++) {
                millis += 10;
                for (int left = random.nextInt(60); left > 0; left--) {
                    atHome(nextLine());
                }
                seal();
                keys = new OpenKeys(() -> true);
                home.write();
                millis += 10;
                for (int left = random.nextInt(4); left > 0; left--) {
                    run(other, nextLine(), null);
                }
                other.write();
                deliver(home, other);
                deliver(other, home);
            }
            return replies;
        }

        private void deliver(Peer from, Peer to) {
            if (random.nextBoolean()) {
                for (Delta delta : sent.get(from)) {
                    assertThatCode(() -> to.replica.replicatedWrites().applyCommitted(delta, ""))
                            .doesNotThrowAnyException();
                }
                sent.get(from).clear();
                to.write();
                // The cancels of a sweep are in no command's delta.
                to.pull(from);
                run(to, forms.getFirst(), null);
            }
        }

        private String nextLine() {
            List<String> choice = random.nextInt(150) == 0 ? ON_ANY_KIND : forms;
            return Pattern.compile("#")
                    .matcher(choice.get(random.nextInt(choice.size())))
                    .replaceAll(_ -> Integer.toString(1 + random.nextInt(numbers)));
        }

        Reply atHome(String line) {
            try {
                return run(home, line, folds ? keys : null);
            } catch (OpenKeys.MustSealException e) {
                seal();
                return run(home, line, keys);
            }
        }

        void seal() {
            keys.keys().forEach(key -> send(home, home.replica.commands().seal(key, keys)));
        }

        private void send(Peer from, @Nullable Delta delta) {
            if (delta != null) {
                sent.get(from).add(delta);
            }
        }

        private Reply run(Peer peer, String line, @Nullable OpenKeys open) {
            List<String> words = List.of(line.split(" "));
            Execution execution = peer.replica
                    .commands()
                    .run(
                            new Command(
                                    Verbs.named(words.getFirst()),
                                    KEY,
                                    words.stream().skip(1).map(Bytes::utf8).toList()),
                            new CommandRunner.Attempt(
                                    new CommandId(1, replies.size()),
                                    MODE,
                                    peer.actor(),
                                    () -> clock.next(millis),
                                    millis,
                                    millis,
                                    true),
                            open);
            send(peer, execution.delta());
            folded += execution.isFolded() ? 1 : 0;
            replies.add(peer.node() + " " + line + " " + execution.effect() + " " + textOf(execution.reply()));
            return execution.reply();
        }

        private static Object textOf(Reply reply) {
            return reply instanceof Reply.Items(Reply.Shape shape, List<Reply> items)
                            && (shape == Reply.Shape.SET || shape == Reply.Shape.MAP)
                    ? Lists.partition(items, shape == Reply.Shape.MAP ? 2 : 1).stream()
                            .map(List::toString)
                            .sorted()
                            .toList()
                    : reply;
        }
    }
}
