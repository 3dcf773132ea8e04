package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.ProposalAges;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PaxosCodecTest {
    private static final TransactionId ID = TransactionId.of("id").ofUser("ann");
    private static final PartitionBallot BALLOT = new PartitionBallot(1, 2, 3, 4);

    static Stream<PaxosCall.Step> steps() {
        Receipt receipt = new Receipt(ID, 7, Receipt.Status.APPLIED, 9, List.of(-1L));
        return Stream.of(
                new PaxosCall.Prepare(),
                new PaxosCall.Await(0),
                propose(new Transaction.Archive(List.of(receipt))),
                propose(new Transaction.Forget(3, 8)));
    }

    private static PaxosCall.Step propose(Transaction.Change change) {
        ProposalAges.Age age = new ProposalAges.Age(new Actor(1, 2), -5, 6);
        PaxosReply.Promised promise = new PaxosReply.Promised(BALLOT, Row.EMPTY, DotSet.EMPTY, 0, List.of(age));
        return new PaxosCall.Propose(1, 4, Transaction.of(change), ID, List.of(promise));
    }

    private static PaxosCall call(PaxosCall.Step step) {
        return new PaxosCall(4, KeySpace.KEYS.row(Bytes.utf8("k")), BALLOT, step, 1_000_000);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aCallSurvivesItsEncoding(PaxosCall.Step step) throws Exception {
        assertThat(PaxosCodec.decode(PaxosCodec.encode(call(step), 0), 1_000_000))
                .isEqualTo(call(step));
    }

    @Test
    void aReplicaThatCannotWaitSeesARead() {
        assertThat(PaxosCodec.encode(call(new PaxosCall.Await(5)), 0).toBuilder()
                        .clearAwaitVersion()
                        .build())
                .isEqualTo(PaxosCodec.encode(call(new PaxosCall.Prepare()), 0));
    }
}
