package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.Execution;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A home whose clock is ahead finds a key expired, and the next home has the right time. */
class EarlyExpiriesTest {
    private static final String MANY =
            IntStream.range(0, 200).mapToObj(Integer::toString).collect(Collectors.joining(" "));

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
    void aReadSparesWhatHasExpiredAtAllHomesSoThatALateRenewalStillCounts() {
        run(home, "set a px 500");
        replicas.runUnheard(next, CommandedReplicas.commandOf("persist"), new CommandId(0, 1));
        replicas.aheadMillis = 2;
        replicas.wallMillis += 600;

        assertThat(run(home, "get").delta()).isNull();

        replicas.pullAll();
        assertThat(replicas.agreed("get")).containsExactly("a");
    }

    /** Each change reaches all replicas. Returns the last execution. */
    private Execution run(Host host, String lines) {
        List<Execution> all = List.of(lines.replace("MANY", MANY).split("; ", -1)).stream()
                .map(line -> replicas.runUnheard(host, CommandedReplicas.commandOf(line), new CommandId(++ids, 0)))
                .toList();
        all.stream()
                .filter(each -> each.delta() != null)
                .forEach(change -> replicas.othersThan(host).forEach(other -> CommandedReplicas.apply(other, change)));
        return all.getLast();
    }
}
