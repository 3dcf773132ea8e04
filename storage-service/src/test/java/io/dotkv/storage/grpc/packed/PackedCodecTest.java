package io.dotkv.storage.grpc.packed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.Packed;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.TimeLimits;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackedCodecTest {
    private static final TimeLimits LIMITS = new TimeLimits(10_000_000, 60_000_000);
    private static final long DEADLINE_NANOS = 5_000_000;
    private static final Key KEY = Key.of("k");
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final Leaf LEAF = new Leaf(DOT, Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.utf8("v".repeat(64)));
    private static final Row ROW = new Row(List.of(LEAF), DotSet.of(DOT));
    private static final Delta DELTA = new Delta(KEY, ROW.leaves(), ROW.context(), List.of(DOT));

    @Test
    void appliesArriveAsTheyWereSentInAMessageThatIsNoLargerThanTheirSizes() {
        Seeds.run(200, random -> {
            List<Requests.Apply> sent = new ArrayList<>();
            List<PackedRecord> records = new ArrayList<>();
            for (int count = 1 + random.nextInt(4); count > 0; count--) {
                Delta delta = random.nextInt(3) == 0 ? delta(random).withHistory(delta(random)) : delta(random);
                sent.add(new Requests.Apply(
                        random.nextLong() >>> 1,
                        delta,
                        "é".repeat(random.nextInt(33)),
                        DEADLINE_NANOS,
                        HomeEpoch.checked(random.nextInt(3), 2)));
                records.add(PackedCodec.encode(random.nextLong() | 1, sent.getLast(), 0));
            }

            byte[] wire = ExchangeRequest.newBuilder()
                    .setPacked(PackedFrame.encode(records))
                    .build()
                    .toByteArray();
            List<PackedRecord> arrived =
                    PackedFrame.decode(ExchangeRequest.parseFrom(wire).getPacked());

            assertThat(wire.length)
                    .isLessThanOrEqualTo(
                            records.stream().mapToInt(PackedRecord::sizeBytes).sum());
            assertThat(arrived).isEqualTo(records);
            for (int index = 0; index < sent.size(); index++) {
                assertThat(PackedCodec.decodeCall(arrived.get(index), LIMITS, 0))
                        .isEqualTo(new PackedCall.OfApply(sent.get(index)));
            }
        });
    }

    /** Its value is copied into the message, and out of it, once each. */
    @Test
    void anApplyCostsLittleMoreThanItsValueOnTheWireAndInMemory() throws Exception {
        int valueBytes = 100_000;
        Leaf large = with(LEAF, Bytes.wrap(new byte[valueBytes]));
        Requests.Apply apply = new Requests.Apply(
                7, new Delta(KEY, List.of(large), ROW.context(), List.of(DOT)), "id", DEADLINE_NANOS);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            byte[] wire =
                    PackedFrame.encode(List.of(PackedCodec.encode(1, apply, 0))).toByteArray();
            var _ = PackedCodec.decodeCall(
                    PackedFrame.decode(Packed.parseFrom(wire)).getFirst(), LIMITS, 0);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertThat(wire.length).isLessThan(valueBytes + 100);
        }

        assertThat(least).isLessThan(2L * valueBytes + 5_000);
    }

    @Test
    void aReadYieldsTheRowOfThePeerWhateverTheCallerHolds() {
        Seeds.run(500, random -> {
            Row peers = row(random);
            List<Leaf> leaves = new ArrayList<>();
            for (Leaf leaf : peers.leaves()) {
                switch (random.nextInt(5)) {
                    case 0 -> leaves.add(leaf);
                    case 1 ->
                        leaves.add(leaf.expiring(
                                random.nextInt(9), new Renewal(Samples.dot(random), Samples.time(random))));
                    case 2 ->
                        leaves.add(
                                new Leaf(leaf.dot(), Samples.bytes(random, 3), Samples.time(random), leaf.payload()));
                    case 3 ->
                        leaves.add(with(
                                leaf,
                                Bytes.wrap(Samples.array(random, leaf.payload().length()))));
                    default -> {}
                }
            }
            Row held = random.nextInt(5) == 0 ? row(random) : new Row(leaves, peers.context());
            Requests.Read read = new Requests.Read(random.nextLong() >>> 1, Samples.key(random), DEADLINE_NANOS, held);

            assertThat(PackedCodec.decodeRow(answer(read, peers), read)).isEqualTo(peers);
        });
    }

    @Test
    void theFirstSixtyFourPayloadsThatTheCallerHoldsAreNotSent() throws MalformedException {
        List<Leaf> leaves = IntStream.rangeClosed(1, 70)
                .mapToObj(counter -> new Leaf(new Dot(DOT.actor(), counter), Bytes.EMPTY, LEAF.time(), LEAF.payload()))
                .toList();
        Row siblings = new Row(leaves, Row.dotsOf(leaves));
        Requests.Read read = new Requests.Read(1, KEY, DEADLINE_NANOS, siblings);

        PackedRecord answer = answer(read, siblings);

        assertThat(answer.values()).hasSize(6);
        assertThat(PackedCodec.decodeRow(answer, read)).isEqualTo(siblings);
    }

    @Test
    void theFormIsThatWhichOtherVersionsExpect() throws MalformedException {
        Requests.Read read = new Requests.Read(7, KEY, DEADLINE_NANOS, ROW);
        Confirmations confirmations = new Confirmations();
        confirmations.add(9, new Confirmation(7, 3));
        confirmations.add(10, new Confirmation(7, 3));
        Packed apply = PackedFrame.encode(
                List.of(PackedCodec.encode(9, new Requests.Apply(7, DELTA, "r", DEADLINE_NANOS), 0)));

        assertThat(apply.getRecords())
                .isEqualTo(hex(
                        "09 01 20 02 07 8827 0172 016b 01 01 010101 00 0000000000010000 02 0101 0101 01 010101 00"));
        assertThat(PackedCodec.encode(9, read, 0).body().array())
                .startsWith(hex("01 07 8827 016b 01 010101").toByteArray())
                .hasSize(14);
        assertThat(answer(read, ROW).body().array())
                .isEqualTo(hex("01 02 010101 00 0000000000010000 02 0101 0101").toByteArray());
        assertThat(confirmations.encode()).isEqualTo(hex("09 02 07 03"));
    }

    @Test
    void aRecordThatIsCutShortOrHasMoreIsRefused() {
        PackedRecord whole =
                PackedCodec.encode(1, new Requests.Apply(7, DELTA.withHistory(DELTA), "r", DEADLINE_NANOS), 0);
        byte[] body = whole.body().array();

        for (int length = 0; length < body.length; length++) {
            assertRefused(new PackedRecord(1, Bytes.wrap(Arrays.copyOf(body, length)), whole.values()), "");
        }
        assertRefused(new PackedRecord(1, whole.body().concat(Bytes.utf8("x")), whole.values()), "too many");
        assertRefused(new PackedRecord(1, whole.body(), List.of(LEAF.payload())), "is missing");
        assertRefused(new PackedRecord(1, whole.body(), Collections.nCopies(3, LEAF.payload())), "belong to no leaf");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            05 07 01                                                          | a read or an apply
            01 ffffffffffffffffff01 01 016b 00                                | no placement
            01 07 01 00 00                                                    | a key has 1 to 4096 bytes
            01 07 01 016b 41                                                  | over the limit of 64
            02 07 01 01ff 016b 00 00 00 00                                    | UTF-8
            02 07 01 00 016b 00 00 01 010101 00                               | does not cover its event
            02 07 01 00 016b 01 00 010101 00 0000000000000000 00 00 00 00     | does not cover its leaf
            02 07 01 00 016b 01 00 010100 00 0000000000000000 00 00 00 00     | counter
            02 07 01 00 016b 01 03 010101 00 0000000000000000 00 00 00 00     | unknown flags
            02 07 01 00 016b 01 02 010101 00 0000000000000000 00 00 00        | does not hold it
            02 07 01 00 016b 00 00 00 01 016b 00 00 00 01 016b 00 00 00 00    | no record of its own
            """)
    void anInvalidCallIsRefusedWithAnExplanation(String body, String why) {
        assertRefused(new PackedRecord(1, Bytes.wrap(hex(body).toByteArray()), List.of()), why);
    }

    @Test
    void aLongRequestIdAndARowThatDoesNotCoverItsLeafAreRefused() {
        assertRefused(
                PackedCodec.encode(1, new Requests.Apply(7, DELTA, "é".repeat(33), DEADLINE_NANOS), 0),
                "at most 64 bytes");
        PackedRecord uncovered = PackedCodec.encode(1, new Row(ROW.leaves(), DotSet.EMPTY), HeldValues.NONE);
        assertThatThrownBy(() -> PackedCodec.decodeRow(uncovered, new Requests.Read(7, KEY, 0)))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("does not cover its leaf");
    }

    @Test
    void confirmationsArriveForTheirIdsAndNoOthers() {
        Seeds.run(200, random -> {
            List<Map.Entry<Long, Confirmation>> sent = new ArrayList<>();
            Confirmations confirmations = new Confirmations();
            long id = 1000;
            for (int count = random.nextInt(30); count > 0; count--) {
                id += random.nextInt(4) == 0 ? random.nextInt(9) - 4 : 1;
                Confirmation next = new Confirmation(
                        random.nextInt(8) / 7, random.nextInt(8) == 0 ? Confirmation.UNKNOWN_FENCE : 3);
                sent.add(Map.entry(id, next));
                confirmations.add(id, next);
            }

            assertThat(Confirmations.decode(confirmations.encode()).stream()
                            .flatMap(range -> IntStream.range(0, range.count())
                                    .mapToObj(index -> Map.entry(range.firstId() + index, range.confirmation()))))
                    .containsExactlyElementsOf(sent);
        });
    }

    @Test
    void readsAndScansTellWhetherTheyMayBeStale() throws MalformedException {
        for (int flags = 0; flags < 4; flags++) {
            boolean isLocal = flags % 2 == 1;
            var read = new Requests.Read(7, KEY, DEADLINE_NANOS, Row.EMPTY, isLocal, flags > 1);
            var scan = new Requests.Scan(
                    7, Bytes.EMPTY, Bytes.EMPTY, 1, Set.of(), 0, ScanRange.ALL, isLocal, ScanMode.MERGE, flags > 1);

            var packed = (PackedCall.OfRead) PackedCodec.decodeCall(PackedCodec.encode(1, read, 0), LIMITS, 0);

            assertThat(packed.request()).isEqualTo(read);
            assertThat(StorageRequestCodec.decode(StorageRequestCodec.encode(read, 0), DEADLINE_NANOS))
                    .isEqualTo(read);
            assertThat(StorageRequestCodec.decode(StorageRequestCodec.encode(scan), 0))
                    .isEqualTo(scan);
        }
    }

    private static PackedRecord answer(Requests.Read read, Row row) throws MalformedException {
        var call = (PackedCall.OfRead) PackedCodec.decodeCall(PackedCodec.encode(1, read, 0), LIMITS, 0);
        assertThat(call.request()).isEqualTo(new Requests.Read(read.placement(), read.key(), read.deadlineNanos()));
        return PackedCodec.encode(1, row, call.held());
    }

    private static void assertRefused(PackedRecord call, String why) {
        assertThatThrownBy(() -> PackedCodec.decodeCall(call, LIMITS, 0))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(why);
    }

    private static ByteString hex(String digits) {
        return ByteString.copyFrom(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    private static Row row(RandomSource random) {
        Row row = Samples.row(random);
        return new Row(resized(row.leaves(), random), row.context());
    }

    private static Delta delta(RandomSource random) {
        Delta delta = Samples.delta(random);
        return new Delta(delta.key(), resized(delta.leaves(), random), delta.context(), delta.events());
    }

    /** With payloads on both sides of each threshold. */
    private static List<Leaf> resized(List<Leaf> leaves, RandomSource random) {
        return leaves.stream()
                .map(leaf -> with(leaf, Samples.bytes(random, 140)))
                .toList();
    }

    private static Leaf with(Leaf leaf, Bytes payload) {
        return new Leaf(leaf.dot(), leaf.path(), leaf.time(), payload, leaf.expiresMillis(), leaf.renewal());
    }
}
