package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.RowListener;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the replica that runs the commands and another replica tell of expiries. A step is a command, a number of
 * milliseconds that pass, or {@code look}, at which the replicas read their marks. {@code MANY} stands for 100 members.
 */
class ExpiryNoticesTest {
    private static final String MANY =
            IntStream.range(0, 100).mapToObj(at -> "m" + at).collect(Collectors.joining(" "));

    private final CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
    private final List<Heard> heard = List.of(new Heard(), new Heard());
    private boolean hasLooked;

    private static final class Heard implements ExpiryListener, RowListener {
        final List<String> expiries = new ArrayList<>();
        int invalidations;

        @Override
        public boolean wants(PartitionId partition) {
            return true;
        }

        @Override
        public void expired(Bytes key, boolean isStrict, Expiry what) {
            expiries.add(what.name());
        }

        @Override
        public boolean isListening() {
            return true;
        }

        @Override
        public void changed(List<Notice> notices) {
            invalidations++;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "set v px 500",
        "incr; pexpire 500",
        "sadd NEW; pexpire 500",
        "sadd NEW MANY; pexpire 500",
        "hset NEW 1; pexpire 500",
        "hset NEW 1 MANY; pexpire 500",
        "zadd 1 NEW; pexpire 500",
        "rpush NEW; pexpire 500",
        "rpush MANY; pexpire 500",
        "xadd * f v; pexpire 500",
        "set v; getex px 500"
    })
    void aKeyThatIsMadeAgainAndAgainIsToldOnceForEachExpiry(String make) {
        List<String> expected = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            run(make.replace("NEW", "a" + round) + "; 600");
            heard.forEach(each -> each.invalidations = 0);
            run("look");
            expected.add("KEY");
            assertThat(heard).allMatch(each -> each.invalidations > 0 && each.expiries.equals(expected));
        }
        for (int round = 3; round < 6; round++) {
            run(make.replace("NEW", "a" + round) + "; 600");
            expected.add("KEY");
        }
        run("look; 20000; look");

        heard.forEach(each -> assertThat(each.expiries).isEqualTo(expected));
        replicas.rest();
        assertThat(replicas.hosts)
                .allMatch(host -> host.peer.replica.expiry().index().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "set v px 500; 100; set w, ''",
        "set v px 500; 100; set w; 500; set x, ''",
        "set v px 500; 100; del; 500; set w, ''",
        "sadd a; pexpire 500; 100; persist; 500; sadd b, ''",
        "sadd MANY; pexpire 500; 100; persist; 500; sadd b, ''",
        "set v px 500; 600; del, KEY",
        "set v px 500; 600; set w; del, KEY",
        "sadd MANY; pexpire 500; 600; set w, KEY",
        "rpush a; pexpire 500; 600; rpush b; lpop; rpush c; look; lpop, KEY",
        "sadd a b; pexpire 500; 600; sadd a; sadd b; del, KEY",
        "hset a 1; hsetex px 500 fields 2 b 1 c 1, FIELDS",
        "hset a 1; hsetex px 500 fields 1 b 1; 600; hsetex px 500 fields 1 b 2, FIELDS FIELDS",
        "hsetex px 500 fields 2 a 1 b 1; 600; hset a 2 b 2, FIELDS",
        "hsetex px 500 fields 1 a 1; hsetex px 700 fields 2 b 1 c 1, FIELDS FIELDS EMPTIED_HASH",
        "hsetex px 500 fields 1 a 1; 100; hpersist fields 1 a, ''",
        "hsetex px 500 fields 1 a 1; 100; del, ''",
        "hsetex px 500 fields 1 a 1; pexpire 200, KEY"
    })
    void onlyWhatHasExpiredIsTold(String steps, String expected) {
        run(steps + "; 1000; look; 20000; look");

        heard.forEach(each -> assertThat(String.join(" ", each.expiries)).isEqualTo(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "set v px 500; 600; get; get, KEY",
        "set v px 500; 600; look; get, KEY",
        "set v px 500; 600; get; set w px 500; del, KEY",
        "sadd MANY; pexpire 500; 600; scard, KEY",
        "hset a 1; hsetex px 500 fields 2 b 1 c 1; 600; hlen, FIELDS",
        "hset a 1; hsetex px 500 fields 2 b 1 c 1; 600; hset d 1, FIELDS"
    })
    void anExpiryThatACommandHasMarkedIsToldOnce(String steps, String expected) {
        replicas.aheadMillis = 5_000;
        onlyWhatHasExpiredIsTold(steps, expected);
    }

    @ParameterizedTest
    @CsvSource({"hlen", "look; hlen"})
    void aHashWhoseLastFieldsACommandHasMarkedIsToldOnce(String steps) {
        replicas.aheadMillis = 5_000;
        run("hsetex px 500 fields 2 b 1 c 1; 600; " + steps + "; look");

        assertThat(heard.getFirst().expiries).containsExactly("FIELDS", "EMPTIED_HASH");
    }

    @ParameterizedTest
    @CsvSource({"600, KEY", "5000, ''"})
    void aWriteThatArrivesAfterItsExpiryIsToldUnlessItIsOld(long lateMillis, String expected) {
        run("0");
        replicas.wallMillis += lateMillis;
        look();
        replicas.wallMillis -= lateMillis;
        run("set v px 500; " + lateMillis + "; 1000; look");

        heard.forEach(each -> assertThat(String.join(" ", each.expiries)).isEqualTo(expected));
    }

    private void run(String steps) {
        if (!hasLooked) {
            look();
        }
        for (String step : steps.replace("MANY", MANY).split("; ", -1)) {
            if (step.equals("look")) {
                look();
            } else if (Character.isDigit(step.charAt(0))) {
                replicas.wallMillis += Long.parseLong(step);
            } else {
                replicas.run(replicas.hosts.getFirst(), step);
                replicas.pullAll();
            }
        }
    }

    /** One mark at a time, so that each is the first of a portion. */
    private void look() {
        hasLooked = true;
        for (int at = 0; at < heard.size(); at++) {
            var notices = replicas.hosts.get(at).peer.replica.expiry().notices();
            for (int read = 1; read > 0; ) {
                read = notices.tell(replicas.wallMillis, 1, heard.get(at), heard.get(at));
            }
        }
    }
}
