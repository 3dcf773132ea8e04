package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.replica.pull.BackupRows;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A home whose clock is ahead finds a key expired, and the next home has the right time. */
class EarlyExpiriesTest {
    private static final String MANY =
            IntStream.range(0, 200).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    private static final String PAIRS =
            IntStream.range(0, 1_500).mapToObj(name -> name + " v").collect(Collectors.joining(" "));

    private final CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1)).inBatches();
    private final Host home = replicas.hosts.getFirst();
    private final Host next = replicas.hosts.getLast();
    private long ids;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set a px 500                               | get            | exists       | 0
            set a px 500                               | del            | exists       | 0
            set a px 500                               | pexpire 9000   | exists       | 0
            set a px 500                               | set b nx       | get          | b
            set a px 500                               | append b       | get          | b
            set 5 px 500                               | incr           | get          | 1
            incr; pexpire 500                          | ttl            | incr; pttl   | -1
            setrange 50000 a; pexpire 500              | strlen         | exists       | 0
            sadd a; pexpire 500                        | sadd b         | smembers     | b
            sadd MANY; pexpire 500                     | sismember 1    | sadd a; scard | 1
            sadd MANY; pexpire 500                     | sadd b         | smembers     | b
            rpush MANY; pexpire 500                    | lpop           | llen         | 0
            xadd * f v; pexpire 500                    | xlen           | exists       | 0
            hset MANY; pexpire 500                     | hincrby me 1   | hgetall      | me 1
            hset a 1; hsetex px 500 fields 1 b 1       | hget b         | hgetall      | a 1
            hset a 1 b 1; hpexpire 500 fields 1 b      | hlen           | hgetall      | a 1
            hsetex px 500 fields 2 a 5 b 5             | hincrby a 1    | hgetall      | a 1
            hsetex px 500 fields 2 a 5 b 5             | hsetnx c 1     | hgetall      | c 1
            hsetex px 500 fields 2 a 5 b 5             | exists         | exists       | 0
            hsetex px 500 fields 1 a 5                 | hlen           | hincrby a 1; httl fields 1 a | -1
            hsetex px 500 fields 1 a 5                 | rpush x        | lpop; exists | 0
            hset MANY; hpexpire 500 fields 1 0; pexpire 9000 | hlen     | pttl         | 9000
            hset MANY; hpexpire 500 fields 1 0         | hlen           | pexpire 9000; hlen | 99
            hsetex px 500 fields 2 a 5 b 5             | hlen           | hsetex px 100 fields 1 c 1; hgetall | c 1
            hsetex px 500 fields 2 a 5 b 5             | hlen           | hsetex px 500 fields 1 a 1; hlen | 1
            hsetex px 500 fields 2 a 5 b 5             | hlen           | hset c 1; hincrby a 1 | 1
            hsetex px 500 fields 2 a 5 b 5             | hlen           | hset c 1; hdel c; exists | 0
            hsetex px 500 fields 1500 PAIRS            | exists         | exists       | 0
            hsetex px 500 fields 1500 PAIRS            | hset a 1       | hgetall      | a 1
            hsetex px 500 fields 1500 PAIRS            | hlen           | hset a 1; hlen | 1
            set a px 500                               | get            | set b nx px 500; pttl | 500
            set a; pexpire 500                         | get            | set b keepttl; pttl | -1
            set 5 px 500                               | get            | incr; pexpire 100; get | 1
            set a px 500                               | get            | persist; exists | 0
            setrange 50000 a; pexpire 500              | strlen         | append b; get | b
            rpush MANY; pexpire 500                    | llen           | rpush MANY; pexpire 500; llen | 200
            """)
    void whatACommandHasFoundExpiredStaysSo(String make, String meet, String ask, String expected) {
        run(home, make);
        replicas.aheadMillis = 5_000;
        replicas.wallMillis += 5_000;
        run(home, meet);
        replicas.wallMillis -= 5_000;
        replicas.aheadMillis = 0;

        assertThat(String.join(" ", CommandedReplicas.wordsOf(run(next, ask).reply())))
                .isEqualTo(expected);
        run(next, "del");
        replicas.assertNothingIsLeft(Kind.HASH);
    }

    @ParameterizedTest
    @CsvSource({"set a px 500", "sadd MANY; pexpire 500", "hset a 1; hsetex px 500 fields 1 b 1"})
    void onlyTheFirstReadWritesAndAWatchBeginsAfterThatWrite(String make) {
        run(home, make);
        replicas.aheadMillis = 5_000;
        assertThat(run(home, "exists").delta()).isNull();
        replicas.wallMillis += 600;

        Execution first = run(home, ".version");
        Execution second = run(home, ".version");

        assertThat(first.delta()).isNotNull();
        assertThat(second.delta()).isNull();
        assertThat(second.reply()).isEqualTo(first.reply());
    }

    @Test
    void aLateRenewalStillCountsAfterAReadOfWhatHasExpiredAtAllHomes() {
        run(home, "set a px 500");
        replicas.runUnheard(next, CommandedReplicas.commandOf("persist"), new CommandId(0, 1));
        replicas.aheadMillis = 2;
        replicas.wallMillis += 600;

        assertThat(run(home, "get").reply()).isEqualTo(Reply.NIL);

        replicas.pullAll();
        assertThat(replicas.agreed("get")).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set a px 500                   | persist                    | get     | a
            set a px 500                   | pexpire 700                | get     | a
            sadd MANY; pexpire 500         | pexpire 9000               | scard   | 200
            hsetex px 500 fields 2 a 1 b 1 | hpersist fields 1 a        | hgetall | a 1
            hsetex px 500 fields 2 a 1 b 1 | hsetex px 300 fields 1 c 1 | hgetall | c 1
            set 5 px 500                   | incr                       | exists  | 0
            sadd MANY; pexpire 500         | sadd a                     | exists  | 0
            """)
    void aReadEndsOnlyTheExpiriesThatItHasSeen(String make, String unheard, String ask, String expected) {
        run(home, make);
        replicas.wallMillis += 100;
        replicas.runUnheard(next, CommandedReplicas.commandOf(unheard), new CommandId(0, 1));
        replicas.aheadMillis = 5_000;
        replicas.wallMillis += 5_000;
        assertThat(run(home, "exists").delta()).isNotNull();
        replicas.wallMillis -= 5_000;
        replicas.aheadMillis = 0;

        replicas.pullAll();

        assertThat(String.join(" ", replicas.agreed(ask))).isEqualTo(expected);
    }

    @Test
    void anIncrementBesideAnEndMarkStillEndsWithItsKey() {
        run(home, "incr; pexpire 500");
        replicas.runUnheard(next, CommandedReplicas.commandOf("pexpire 700"), new CommandId(0, 1));
        replicas.wallMillis += 5_000;
        replicas.aheadMillis = 5_000;
        run(home, "get; incr");
        replicas.runUnheard(home, CommandedReplicas.commandOf("pexpire 4000"), new CommandId(0, 2));
        replicas.wallMillis -= 5_000;
        run(next, "incr");

        replicas.pullAll();

        assertThat(replicas.agreed("pttl")).containsExactly("9000");
    }

    @Test
    void aBusyHashHasOneEndMarkUntilItsFieldsAreSwept() {
        run(home, "hset z 1; hsetex px 100 fields 1 a 1; hsetex px 200 fields 1 b 1; hsetex px 300 fields 1 c 1");
        replicas.aheadMillis = 5_000;
        replicas.wallMillis += 600;

        run(home, "hset c 2; hset b 2; hset z 2");

        assertThat(run(home, "hlen").delta()).isNull();
        assertThat(endMarks()).hasSize(1);
        replicas.rest();
        assertThat(endMarks()).isEmpty();
        assertThat(replicas.agreed("hlen")).containsExactly("3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hset z 1 | hsetex px 100 fields 1 a 5 | hincrby a 1; hget a
            set 5    | pexpire 100                | incr; get
            set 5    | pexpire 100                | set 1 keepttl; get
            sadd a   | pexpire 100                | sadd b; scard
            """)
    void aWriteAfterAnExpiryStaysThoughAFormerHomeHasDatedTheKeyAhead(String make, String expire, String write) {
        replicas.wallMillis += 5_000;
        run(home, make);
        replicas.wallMillis -= 5_000;
        run(next, expire);
        replicas.wallMillis += 200;

        assertThat(CommandedReplicas.wordsOf(run(next, write).reply())).containsExactly("1");
    }

    @Test
    void aBackupHasNoEndMark() throws DamagedRowException {
        run(home, "set a px 500");
        replicas.aheadMillis = 5_000;
        replicas.wallMillis += 600;
        run(home, "get");
        Row marked = next.peer.replica.commands().row(CommandedReplicas.KEY);
        BackupRows backup = new BackupRows(next.peer.engine, Host.STORE, replicas.wallMillis, DotSet.EMPTY, 1_000);

        Row saved = backup.of(CommandedReplicas.KEY, marked).getFirst().row();

        assertThat(marked.leaves()).anyMatch(Marks::isEnd);
        assertThat(saved.leaves()).hasSize(1).noneMatch(Marks::isEnd);
    }

    /** The model is one Redis whose clock jumps, and which deletes what has expired before each command. */
    @ParameterizedTest
    @ValueSource(longs = {2, 24})
    void homesWithDifferentClocksShowOneHash(long seed) {
        SeededRandom random = new SeededRandom(seed);
        Map<String, Long> values = new TreeMap<>();
        Map<String, Long> expiries = new TreeMap<>();
        long keyMillis = Long.MAX_VALUE;
        List<String> lines = new ArrayList<>();
        for (int step = 0; step < 500; step++) {
            int node = random.nextInt(3);
            Host host = replicas.hosts.get(node);
            replicas.aheadMillis = 1 + 400L * node;
            long now = 1_000_000 + 60L * step + replicas.aheadMillis;
            replicas.wallMillis = now;
            boolean hasEnded = keyMillis <= now;
            values.keySet().removeIf(name -> hasEnded || expiries.getOrDefault(name, Long.MAX_VALUE) <= now);
            expiries.keySet().retainAll(values.keySet());
            keyMillis = values.isEmpty() ? Long.MAX_VALUE : keyMillis;

            String field = "f" + random.nextInt(4);
            long millis = now + 1 + random.nextInt(1_000);
            String line = "exists";
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    line = "hsetex pxat " + millis + " fields 1 " + field + " 10";
                    values.put(field, 10L);
                    expiries.put(field, millis);
                }
                case 2 -> {
                    line = "hincrby " + field + " 1";
                    values.merge(field, 1L, Long::sum);
                }
                case 3 -> {
                    line = "hpexpireat " + millis + " fields 1 " + field;
                    expiries.put(field, millis);
                }
                case 4 -> {
                    line = "hdel " + field;
                    values.remove(field);
                }
                case 5 -> {
                    line = "pexpireat " + millis;
                    keyMillis = millis;
                }
                default -> {}
            }
            lines.add(now + " " + line);
            run(host, line);

            String recent = lines.subList(Math.max(0, step - 20), step + 1).toString();
            assertThat(run(host, "hlen").reply()).as(recent).isEqualTo(Reply.of(values.size()));
            assertThat(CommandedReplicas.wordsOf(run(host, "hvals").reply()))
                    .as(recent)
                    .map(Long::valueOf)
                    .containsExactlyInAnyOrderElementsOf(values.values());
        }
    }

    private List<Leaf> endMarks() {
        return next.peer.replica.commands().row(CommandedReplicas.KEY).leaves().stream()
                .filter(Marks::isEnd)
                .toList();
    }

    /** Each change reaches all replicas. Returns the last execution. */
    private Execution run(Host host, String lines) {
        List<Execution> all = List.of(
                        lines.replace("MANY", MANY).replace("PAIRS", PAIRS).split("; ", -1))
                .stream()
                .map(line -> replicas.runUnheard(host, CommandedReplicas.commandOf(line), new CommandId(++ids, 0)))
                .toList();
        all.stream()
                .filter(each -> each.delta() != null)
                .forEach(change -> replicas.othersThan(host).forEach(other -> CommandedReplicas.apply(other, change)));
        return all.getLast();
    }
}
