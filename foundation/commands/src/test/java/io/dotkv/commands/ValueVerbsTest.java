package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits of bits, HyperLogLogs and places, and the cases that random commands do not reach. */
class ValueVerbsTest {

    private final TestedKey key = new TestedKey();

    private String run(String verb, String words) {
        return key.text(verb, (Object[]) words.split(" ", -1));
    }

    @Test
    void aFieldBeyondTheLargestStringNamesTheOptionAndChangesNothing() {
        assertThat(run("bitfield", "set u8 0 1 set u8 #1048576 1")).contains("--max-value-bytes");
        assertThat(run("bitfield", "get i64 4294967295")).isEqualTo("0");
        assertThat(key.text("exists")).isEqualTo("0");
    }

    @Test
    void aSearchFindsTheFirstBitOfEachRangeAmongEqualBytes() {
        key.run("set", Bytes.wrap(new byte[] {-128, -128, 0, 0, 0, 1, -1, -1, -1, 127, 127, 0, 0}));
        List<String> bits =
                IntStream.range(0, 104).mapToObj(at -> key.text("getbit", at)).toList();
        for (String bit : List.of("0", "1")) {
            for (int from = 0; from < bits.size(); from++) {
                for (int to = from; to < bits.size(); to++) {
                    int found = bits.subList(from, to + 1).indexOf(bit);
                    assertThat(key.run("bitpos", bit, from, to, "bit"))
                            .isEqualTo(Reply.of(found < 0 ? -1 : from + found));
                }
            }
        }
    }

    @Test
    void aHyperLogLogBecomesDenseAndKeepsItsExpiry() {
        key.run("pfadd", TestedKey.names(100));
        key.run("expire", 10);
        assertThat(key.value.string().length()).isLessThan(400);

        key.run("pfadd", TestedKey.names(20_000));
        assertThat(key.text("strlen")).isEqualTo("12304");
        assertThat(Long.parseLong(key.text("pfcount"))).isBetween(19_600L, 20_400L);
        assertThat(key.text("ttl")).isEqualTo("10");
    }

    @Test
    void aDamagedHyperLogLogIsRefused() {
        run("pfadd", "a b c");
        run("append", "x");
        assertThat(run("pfadd", "d")).startsWith("-INVALIDOBJ");
        run("setrange", "0 x");
        assertThat(key.text("pfcount")).startsWith("-WRONGTYPE");
    }

    @Test
    void aSearchCrossesTheDateLineAndThePole() {
        run("geoadd", "179.9 0 west -179.9 0 east 45 84 near -135 84 far");

        assertThat(run("geosearch", "frommember west byradius 30 km asc")).isEqualTo("west east");
        assertThat(run("geosearch", "frommember near byradius 1400 km desc")).isEqualTo("far near");
    }

    @Test
    void aFloatBeyondTheBoundsOfSharesIsAPlainWrite() {
        for (String amount : List.of("0.1", "1e500")) {
            Slot slot = key.slot(key.value);
            TestedKey.command("incrbyfloat", List.of(amount)).run(slot);
            assertThat(slot.edit().decimalAmount()).isEqualTo(amount.equals("0.1") ? new BigDecimal(amount) : null);
        }
    }

    @Test
    void theLargestValueIsWrittenAndScannedBesideOtherFields() {
        Bytes largest = Bytes.wrap(new byte[Allowance.MAX_BYTES]);
        key.value.run(
                TestedKey.command("hset", List.of("small", "v", "large", largest)),
                1,
                new CommandId(1, 1),
                largest.length());

        assertThat(TestedKey.itemsOf(key.run("hgetall"))).hasSize(4);
        assertThat(key.run("hscan", 0)).isInstanceOf(Reply.Items.class);
    }
}
