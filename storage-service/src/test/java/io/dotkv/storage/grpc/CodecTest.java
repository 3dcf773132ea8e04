package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.proto.storage.v1.ApplyRequest;
import io.dotkv.proto.storage.v1.AssumeRequest;
import io.dotkv.proto.storage.v1.MutateRequest;
import io.dotkv.proto.storage.v1.PullRequest;
import io.dotkv.proto.storage.v1.PullResponse;
import io.dotkv.proto.storage.v1.ReadRequest;
import io.dotkv.proto.storage.v1.RefusalReason;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.wire.AlgebraCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Values survive the wire, and nothing else gets in from it. */
class CodecTest {
    private static final long NOW = 5_000_000_000L;

    /** Decodes a message and encodes what came out. */
    @FunctionalInterface
    private interface RoundTrip<M> {
        MessageLite apply(M message) throws MalformedException;
    }

    /** Decodes a message; a deadline, which does not travel, is taken from the value that was sent. */
    @FunctionalInterface
    private interface Decode<T, M> {
        T decode(M message, T sent) throws MalformedException;
    }

    /** A kind of values, and how they are sent. */
    private record Kind<T, M extends MessageLite>(
            Function<RandomSource, T> draw, Function<T, M> encode, Decode<T, M> decode, Parser<M> parser) {
        void check(RandomSource random) throws InvalidProtocolBufferException, MalformedException {
            T value = draw.apply(random);
            M message = encode.apply(value);
            assertThat(decode.decode(wired(message, parser), value)).isEqualTo(value);
            damage(random, message, parser, damaged -> encode.apply(decode.decode(damaged, value)));
        }
    }

    private static final List<Kind<?, ?>> KINDS = List.of(
            new Kind<>(
                    Samples::row,
                    AlgebraCodec::encode,
                    (message, row) -> AlgebraCodec.decode(message),
                    io.dotkv.proto.storage.v1.Row.parser()),
            new Kind<>(
                    Samples::delta,
                    AlgebraCodec::encode,
                    (message, delta) -> AlgebraCodec.decode(message),
                    io.dotkv.proto.storage.v1.Delta.parser()),
            new Kind<>(
                    Samples::dotSet,
                    AlgebraCodec::encode,
                    (message, set) -> AlgebraCodec.decode(message),
                    io.dotkv.proto.storage.v1.DotSet.parser()),
            new Kind<Requests.Read, ReadRequest>(
                    Messages::read,
                    read -> StorageRequestCodec.encode(read, NOW),
                    (message, read) -> StorageRequestCodec.decode(message, read.deadlineNanos()),
                    ReadRequest.parser()),
            new Kind<Requests.Mutate, MutateRequest>(
                    Messages::mutate,
                    mutate -> StorageRequestCodec.encode(mutate, NOW),
                    (message, mutate) -> StorageRequestCodec.decode(message, mutate.deadlineNanos()),
                    MutateRequest.parser()),
            new Kind<Requests.Apply, ApplyRequest>(
                    Messages::apply,
                    apply -> StorageRequestCodec.encode(apply, NOW),
                    (message, apply) -> StorageRequestCodec.decode(message, apply.deadlineNanos()),
                    ApplyRequest.parser()),
            new Kind<Requests.Scan, ScanRequest>(
                    Messages::scan,
                    StorageRequestCodec::encode,
                    (message, scan) -> StorageRequestCodec.decode(message, scan.deadlineNanos()),
                    ScanRequest.parser()),
            new Kind<Assignment, AssumeRequest>(
                    Messages::mandate,
                    StorageRequestCodec::encode,
                    (message, mandate) -> StorageRequestCodec.decode(message),
                    AssumeRequest.parser()),
            new Kind<Requests.Pull, PullRequest>(
                    Messages::pull,
                    PullCodec::encode,
                    (message, pull) -> PullCodec.decode(message),
                    PullRequest.parser()),
            new Kind<PullMessage, PullResponse>(
                    Messages::pullMessage,
                    PullCodec::encode,
                    (message, sent) -> PullCodec.decode(message),
                    PullResponse.parser()),
            new Kind<RowPage, io.dotkv.proto.storage.v1.Page>(
                    Messages::page,
                    StorageAnswerCodec::encode,
                    (message, page) -> StorageAnswerCodec.decode(message, ScanRange.ALL, ScanMode.MERGE),
                    io.dotkv.proto.storage.v1.Page.parser()));

    @Test
    void valuesComeBackAsTheyWereAndDamagedMessagesAreRefusedOrMakeAWellFormedValue() {
        Seeds.run(1000, random -> {
            for (Kind<?, ?> kind : KINDS) {
                kind.check(random);
            }
        });
    }

    @Test
    void rowsThatShareABaseComeBackAsTheyWereAndAreNoLonger() {
        Seeds.run(1000, random -> {
            PullMessage.Rows rows = Messages.rowsWithABase(random, new PartitionId(7));
            PullResponse shared = PullCodec.encode(rows, true);
            assertThat(PullCodec.decode(wired(shared, PullResponse.parser()))).isEqualTo(rows);
            PullMessage.Rows alone = (PullMessage.Rows) PullCodec.decode(PullCodec.encode(rows));
            assertThat(alone.deltas()).isEqualTo(rows.deltas());
            assertThat(alone.base()).isEqualTo(DotSet.EMPTY);
            damage(random, shared, PullResponse.parser(), message -> PullCodec.encode(PullCodec.decode(message), true));
        });
    }

    @Test
    void everyReasonOfARefusalTravels() {
        for (Refusal.Reason reason : Refusal.Reason.values()) {
            Refusal refusal = new Refusal(reason, 7, "because");
            assertThat(StorageAnswerCodec.decode(StorageAnswerCodec.encode(refusal)))
                    .isEqualTo(refusal);
        }
        for (RefusalReason reason : RefusalReason.values()) {
            var refusal = io.dotkv.proto.storage.v1.Refusal.newBuilder();
            if (reason != RefusalReason.UNRECOGNIZED) {
                assertThat(StorageAnswerCodec.decode(refusal.setReason(reason).build())
                                .reason())
                        .isNotNull();
            }
        }
    }

    @Test
    void aReasonThatOnlyANewerVersionHasIsReadAsNotUnderstood() {
        var refusal = io.dotkv.proto.storage.v1.Refusal.newBuilder()
                .setReasonValue(99)
                .setDetail("new");
        assertThat(StorageAnswerCodec.decode(refusal.build()))
                .isEqualTo(new Refusal(Refusal.Reason.NOT_UNDERSTOOD, 0, "new"));
        refusal.setReason(RefusalReason.REFUSAL_REASON_UNSPECIFIED);
        assertThat(StorageAnswerCodec.decode(refusal.build()).reason()).isEqualTo(Refusal.Reason.NOT_UNDERSTOOD);
    }

    @Test
    void payloadsAreCopiedOnlyWhenTheyArePartOfALargerArray() {
        byte[] array = {1, 2, 3};
        assertThat(AlgebraCodec.decode(UnsafeByteOperations.unsafeWrap(array)).array())
                .isSameAs(array);
        assertThat(AlgebraCodec.decode(UnsafeByteOperations.unsafeWrap(array, 1, 2)))
                .isEqualTo(bytes(2, 3));
        ByteString rope = ByteString.copyFrom(new byte[200]).concat(UnsafeByteOperations.unsafeWrap(new byte[200]));
        assertThat(AlgebraCodec.decode(rope)).isEqualTo(Bytes.wrap(new byte[400]));
        ByteString ofBuffer = UnsafeByteOperations.unsafeWrap(ByteBuffer.wrap(array));
        assertThat(AlgebraCodec.decode(ofBuffer)).isEqualTo(bytes(1, 2, 3));
    }

    @Test
    void whatARequestMayNotSayIsRefusedWithASentence() {
        MutateRequest good = StorageRequestCodec.encode(
                new Requests.Mutate(1, Messages.KEY, Optional.empty(), Optional.empty(), "id", NOW), NOW);
        assertRefused(good.toBuilder().clearKey().build(), "a key has 1 to 4096 bytes, not 0");
        assertRefused(good.toBuilder().clearRequestId().build(), "a mutation needs a request id");
        assertRefused(
                good.toBuilder().setRequestId("x".repeat(65)).build(), "a request id has at most 64 bytes, not 65");
        assertRefused(
                good.toBuilder().clearReplaces().build(),
                "a mutation says what it replaces: EVERYTHING_SEEN or WHAT_THE_CONTEXT_COVERS, not 0");
        assertRefused(
                good.toBuilder()
                        .setContext(io.dotkv.proto.storage.v1.DotSet.getDefaultInstance())
                        .build(),
                "a mutation that replaces everything seen has no context");
        assertRefused(good.toBuilder().setPlacement(-1).build(), "no placement has the number 18446744073709551615");
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> StorageRequestCodec.decode(ScanRequest.getDefaultInstance(), NOW))
                .withMessage("a scan's limit is 1 to 10000 rows, not 0");
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> StorageRequestCodec.partitions(List.of(1, 1)))
                .withMessage("partition 1 is named twice");
    }

    @Test
    void timeTravelsAsWhatIsLeftOfIt() {
        TimeLimits limits = new TimeLimits(10_000, 60_000_000);
        assertThat(TimeLimits.microsLeft(NOW + 5_500, NOW)).isEqualTo(5);
        assertThat(TimeLimits.microsLeft(NOW - 5_500, NOW)).isEqualTo(1);
        assertThat(TimeLimits.microsLeft(Long.MIN_VALUE + 3_000, Long.MAX_VALUE - 999))
                .isEqualTo(4);
        assertThat(limits.deadline(5, NOW)).isEqualTo(NOW + 5_000);
        assertThat(limits.deadline(0, NOW)).isEqualTo(NOW + 10_000);
        assertThat(limits.deadline(Long.MAX_VALUE, NOW)).isEqualTo(NOW + 60_000_000);
        assertThat(limits.deadline(-1, NOW)).isEqualTo(NOW + 60_000_000);
    }

    private static void assertRefused(MutateRequest request, String sentence) {
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> StorageRequestCodec.decode(request, NOW))
                .withMessage(sentence);
    }

    private static Bytes bytes(int... values) {
        byte[] array = new byte[values.length];
        for (int index = 0; index < values.length; index++) {
            array[index] = (byte) values[index];
        }
        return Bytes.wrap(array);
    }

    private static <M extends MessageLite> M wired(M message, Parser<M> parser) throws InvalidProtocolBufferException {
        return parser.parseFrom(message.toByteArray());
    }

    /** Flips bits of a message; what still parses is refused, or decodes to something that goes over the wire again. */
    private static <M extends MessageLite> void damage(
            RandomSource random, M message, Parser<M> parser, RoundTrip<M> roundTrip) {
        byte[] array = message.toByteArray();
        int flips = array.length == 0 ? 0 : 1 + random.nextInt(3);
        for (int flip = 0; flip < flips; flip++) {
            array[random.nextInt(array.length)] ^= (byte) (1 << random.nextInt(8));
        }
        try {
            M damaged = parser.parseFrom(array);
            M again = parser.parseFrom(roundTrip.apply(damaged).toByteArray());
            assertThat(roundTrip.apply(again)).isEqualTo(again);
        } catch (InvalidProtocolBufferException unparsable) {
            assertThat(unparsable).hasMessageMatching("(?s).{5,}");
        } catch (MalformedException refused) {
            assertThat(refused).hasMessageMatching("(?s).{5,}");
        }
    }

    @Test
    void aMandateNamesPartitionsThatExist() {
        AssumeRequest request = StorageRequestCodec.encode(new Assignment(
                "0".repeat(32),
                new NodeId("n1"),
                1,
                1,
                0,
                1,
                16,
                StorageRig.held(17, 1, List.of()),
                List.of(),
                Retirements.NONE));
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> StorageRequestCodec.decode(request))
                .withMessage("of 16 partitions none has the number 16");
    }
}
