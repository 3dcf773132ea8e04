package io.dotkv.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.DumpedLibraries;
import io.dotkv.commands.rdb.DumpedValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.testkit.Soak;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The encodings that Valkey does not write, and damaged payloads. {@code DumpComparisonTest} has the others. */
class DumpedValueTest {

    /** The strings {@code a}, 5, {@code b} and -300. */
    private static final String ZIPLIST =
            "17" + "17000000120000000400" + "000161" + "03f6" + "020162" + "03c0d4fe" + "ff";

    /** The entry 5-1 with {@code f v}, which is pending for the consumer {@code c} of the group {@code g}. */
    private static final String OLDEST_STREAM = ("0f0110ID" + "1d1d0000000a00" + "010100010101816602" + "0001"
                    + "0201000100018176020401ff" + "010501" + "0101670501" + "01IDTIME02" + "010163TIME01ID")
            .replace("ID", "00000000000000050000000000000001")
            .replace("TIME", "0900000000000000");

    private static final Map<String, String> SAMPLES = Map.of(
            "0a" + ZIPLIST,
            "a 5 b -300",
            "0e02" + ZIPLIST + ZIPLIST,
            "a 5 b -300 a 5 b -300",
            "0c" + ZIPLIST,
            "a5.0 b-300.0",
            "0d" + ZIPLIST,
            "a5 b-300",
            "0302016103312e350162ff",
            "a1.5 b-Infinity",
            "09080101610101" + "7800ff",
            "ax",
            "00c3050a0061e00000",
            "aaaaaaaaaa");

    /**
     * Of Redis 8.8: the entries 1-1 and 2-1, which the consumer {@code c} has read. It has released the second. A
     * producer follows the group.
     */
    private static final String NEWEST_STREAM = ("1b0110ONE"
                    + "28280000000f00020100010101816102000102010001000181620204"
                    + "010201010100018162020401ff" + "02020101010000" + "02" + "010167020102"
                    + "02ONETIME01TWO000000000000000001" + "010163TIMETIME01ONE" + "01TWO"
                    + "40644064" + "01" + "0170" + "01" + "01690101" + "0100")
            .replace("ONE", "00000000000000010000000000000001")
            .replace("TWO", "00000000000000020000000000000001")
            .replace("TIME", "0900000000000000");

    /** Of Redis 8.8, in both encodings: the fields {@code a} and {@code b} expire, and {@code c} does not. */
    private static final List<String> HASHES_OF_REDIS = List.of(
            "1900409452a30300002c2c00000009008161020101f400409452a3030000098162020201f405409452a30300000981630203010001ff",
            "1800409452a303000003000163c003060162c002010161c001");

    private static final long ROOM_BYTES = 64 << 20;

    private DumpedValue decode(byte[] body) {
        return decode(DumpedValue.sealed(Bytes.wrap(body), 14));
    }

    private static Bytes sealed(String hex, int version) {
        return DumpedValue.sealed(Bytes.wrap(HexFormat.of().parseHex(hex)), version);
    }

    private DumpedValue decode(String hex) {
        return decode(HexFormat.of().parseHex(hex));
    }

    private DumpedValue decode(Bytes payload) {
        PayloadBudget budget = new PayloadBudget(null, ROOM_BYTES, 0);
        try {
            return DumpedValue.decode(payload, 7, budget);
        } finally {
            budget.release();
        }
    }

    @Test
    void theEncodingsOfOlderServersAreRead() {
        SAMPLES.forEach((hex, text) -> {
            DumpedValue value = decode(hex);
            assertThat(value.elements().stream()
                            .map(one -> Argument.shown(one.name())
                                    + (value.kind().hasScores() ? "" + one.score() : Argument.shown(one.value()))))
                    .containsExactly(text.split(" ", -1));
        });
        DumpedValue stream = decode(OLDEST_STREAM);
        assertThat(stream.elements()).hasSize(6);
        assertThat(decode(stream.encode(new PayloadBudget(null, ROOM_BYTES, 0))))
                .isEqualTo(stream);
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 12, 13, 14, 15, 80, 81})
    void aKnownEncodingIsReadUnderTheVersionOfAnyServer(int version) {
        assertThat(decode(sealed("000161", version)).elements())
                .containsExactly(Element.field(Bytes.EMPTY, Bytes.utf8("a")));
        List<Bytes> sources = new ArrayList<>();
        DumpedLibraries.decode(sealed("f50161", version), new PayloadBudget(null, ROOM_BYTES, 0), sources::add);
        assertThat(sources).containsExactly(Bytes.utf8("a"));
    }

    @ParameterizedTest
    @CsvSource({"16, 14, type 22", "18, 80, type 24", "1b, 81, type 27", "000161, 222, version or checksum"})
    void aCodeThatMeansSomethingElseToTheServerIsRefused(String hex, int version, String why) {
        assertThatThrownBy(() -> decode(sealed(hex, version))).hasMessageContaining(why);
    }

    @Test
    void theFieldsOfAHashOfRedisKeepTheirExpiries() {
        for (String hex : HASHES_OF_REDIS) {
            assertThat(decode(hex).elements())
                    .containsExactlyInAnyOrder(
                            Element.field(Bytes.utf8("a"), Bytes.utf8("1")).expiring(4_000_000_000_000L),
                            Element.field(Bytes.utf8("b"), Bytes.utf8("2")).expiring(4_000_000_000_005L),
                            Element.field(Bytes.utf8("c"), Bytes.utf8("3")));
        }
    }

    @Test
    void anEntryThatRedisHasReleasedStaysPending() {
        assertThat(decode(NEWEST_STREAM).elements().stream().map(StreamRecords::decode))
                .filteredOn(StreamRecord.Pending.class::isInstance)
                .map(StreamRecord.Pending.class::cast)
                .map(one -> one.id() + " " + Argument.shown(one.consumer()) + " " + one.deliveredMillis())
                .containsExactly("1-1 c 9", "2-1  0");
        // Redis 8.6 has the producers, but no released entries.
        String before = OLDEST_STREAM.replaceFirst("^0f(.*ff010501).*", "1a$1" + "0501000001" + "00" + "0101000000");
        assertThat(decode(sealed(before, 13)).elements()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({
        "0005, ends within",
        "000161ff, bytes follow",
        "020201610161, twice",
        "0200, empty",
        "07, type 7",
        "1c0100000301780e, type 28 of RDB version 14 is not supported",
        "03010161fd, not a number",
        "00c302032000, compressed",
        "00c301807fffffff00, 16 MiB"
    })
    void theErrorSaysWhatIsWrong(String hex, String why) {
        assertThatThrownBy(() -> decode(hex))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(why);
    }

    @Test
    void damageUnderAValidChecksumGivesAValueOrAnErrorReply() {
        for (String hex : Iterables.concat(SAMPLES.keySet(), HASHES_OF_REDIS, List.of(OLDEST_STREAM, NEWEST_STREAM))) {
            for (int at = 0; at < hex.length() / 2; at++) {
                for (int wrong = 0; wrong < 256; wrong += hex.length() > 300 ? Soak.size(5, 1) : 1) {
                    byte[] body = HexFormat.of().parseHex(hex);
                    body[at] = (byte) wrong;
                    Throwable thrown = catchThrowable(() -> decode(body));
                    if (thrown != null && !(thrown instanceof CommandException)) {
                        throw new AssertionError(HexFormat.of().formatHex(body), thrown);
                    }
                }
            }
        }
    }

    @Test
    void aValueIsRefusedIfItCouldNeverFitBesideItsRequest() {
        new PayloadBudget(null, 4 << 20, 0).buffer(3 << 20);

        assertThatThrownBy(() -> new PayloadBudget(null, 4 << 20, 2 << 20).buffer(3 << 20))
                .hasMessageContainingAll("ERR the value needs more than the 4 MiB", "--memory-mib");
    }

    @Test
    void onlyMemoryBoundsTheNumberOfElements() {
        DumpedValue list =
                new DumpedValue(Kind.LIST, Collections.nCopies(300_000, Element.field(Bytes.EMPTY, Bytes.utf8("job"))));
        Bytes payload = list.encode(new PayloadBudget(null, ROOM_BYTES, 0));

        assertThat(decode(payload).elements()).hasSize(300_000);
        assertThatThrownBy(() -> DumpedValue.decode(payload, 1, new PayloadBudget(null, 24 << 20, 0)))
                .hasMessageContaining("more than the 24 MiB");
    }

    @Test
    void noPayloadKeepsTheThreadOfALargeNodeForLong() {
        assertThatThrownBy(() -> new PayloadBudget(null, 512 << 20, 190 << 20).buffer(3 << 20))
                .hasMessageContaining("more than the 192 MiB")
                .hasMessageNotContaining("--memory-mib");
    }

    @Test
    void aGroupStillDeliversALateEntryAfterARestore() {
        StreamRecord late = new StreamRecord.Entry(
                new StreamId(5, 1), new StreamRecord.Origin(1, 1), List.of(Bytes.EMPTY, Bytes.EMPTY));
        StreamRecord.Group fresh = StreamRecord.Group.after(Bytes.EMPTY, StreamId.ZERO, 0);
        StreamRecord ahead = new StreamRecord.Group(Bytes.EMPTY, StreamId.ZERO, new StreamId(9, 0), 1, fresh.passed());
        DumpedValue stream = new DumpedValue(
                Kind.STREAM, Stream.of(late, ahead).map(StreamRecords::encode).toList());

        assertThat(decode(stream.encode(new PayloadBudget(null, ROOM_BYTES, 0))).elements())
                .contains(StreamRecords.encode(StreamRecord.Group.after(Bytes.EMPTY, new StreamId(5, 0), -1)));
    }
}
