package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.TextFormat;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CallBatchRequest;
import io.dotkv.proto.storage.v1.CallBatchResponse;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Requests.Execute.Retries;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.grpc.codec.BatchCallCodec;
import io.dotkv.storage.grpc.codec.PullCodec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls about batches cross a stream, and so do their answers. */
class BatchesOnTheWireTest {
    private static final PartitionId FIRST = new PartitionId(0);
    private static final PartitionId OTHER = new PartitionId(300);
    private static final Term TERM = new Term(5, 2);
    private static final HomeEpoch EPOCH = new HomeEpoch(6, 3);
    private static final ImmutableSortedMap<PartitionId, Term> TERMS =
            ImmutableSortedMap.of(FIRST, TERM, OTHER, new Term(4, 1));
    private static final SortedMap<PartitionId, HomeEpoch> EPOCHS =
            ImmutableSortedMap.of(FIRST, EPOCH, OTHER, EPOCH.next(1));
    private static final BatchId ID = new BatchId(new Actor(1, 2), 3);
    private static final BatchId EARLIER = new BatchId(new Actor(4, 5), 1);
    private static final KeyDot WRITE = new KeyDot(CallsOnTheWireTest.KEY, CallsOnTheWireTest.EVENT);
    private static final CallTicket TICKET = new CallTicket(-7, 9, 8, 11);
    private static final List<CallReceipt> RECEIPTS = List.of(
            CallReceipt.unknown(new CallTicket(5, 0, 3, 0)),
            CallReceipt.answered(TICKET, Bytes.utf8("replies")),
            CallReceipt.cancelled(TICKET),
            CallReceipt.unknown(TICKET));
    private static final CommandBatch BATCH = new CommandBatch(ID, TERMS, 7, CallsOnTheWireTest.WRITES, RECEIPTS);

    private final Crossing wire = new Crossing();
    private final long deadline = wire.deadlineNanos();

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void theCallsOfACommitCross() {
        CommandBatch withoutWrites = new CommandBatch(EARLIER, TERMS, 7, null, RECEIPTS);

        wire.cross(
                new BatchCall.Take(true, deadline),
                new BatchCall.Work(List.of(BATCH, withoutWrites), List.of(EARLIER), 12, EPOCHS));
        wire.cross(
                new BatchCall.Replicate(7, BATCH, List.of(EARLIER), List.of(), false, deadline),
                new BatchCall.Ack(Confirmation.UNKNOWN_FENCE, List.of(EARLIER), TERMS.keySet()));
        wire.cross(
                new BatchCall.Replicate(7, null, List.of(ID), List.of(EARLIER), true, deadline),
                new BatchCall.Ack(0, List.of()));
        for (boolean isCommitted : List.of(true, false)) {
            wire.cross(
                    new BatchCall.CommitProgram(7, -3, CallsOnTheWireTest.PROGRAM, 2, EPOCHS, RECEIPTS, deadline),
                    isCommitted);
        }
        RECEIPTS.forEach(receipt -> wire.cross(new BatchCall.FindReceipt(7, OTHER, EPOCH, TICKET, deadline), receipt));
    }

    @Test
    void theCallsOfARecoveryCross() {
        List<BatchCall.HeldHeader> held = List.of(
                new BatchCall.HeldHeader(new BatchHeader(ID, TERMS, WRITE), true, false, 13),
                new BatchCall.HeldHeader(new BatchHeader(EARLIER, TERMS, null), false, true, 0));

        wire.cross(new BatchCall.ListHeld(deadline), held);
        wire.cross(new BatchCall.ListHeld(deadline), List.of());
        wire.cross(
                new BatchCall.Prepare(7, TERM, TERMS.keySet(), EPOCHS, deadline),
                new BatchCall.Prepared(
                        12,
                        new Term(4, 3),
                        ImmutableSortedMap.of(FIRST, Term.NONE, OTHER, TERM),
                        TERMS.keySet().tailSet(OTHER),
                        held));
        wire.cross(new BatchCall.Fetch(ID, deadline), Optional.of(BATCH));
        wire.cross(new BatchCall.Fetch(ID, deadline), Optional.empty());
        wire.cross(new BatchCall.Restore(7, BATCH, deadline), true);
        wire.cross(
                new BatchCall.Accept(7, TERM, TERMS.keySet(), List.of(ID), List.of(WRITE), true, deadline),
                new BatchCall.Accepted(12, List.of(WRITE), RECEIPTS, Long.MAX_VALUE));
        wire.cross(new BatchCall.NoteFull(new PartitionId(0), deadline), true);
        wire.cross(new BatchCall.Undo(List.of(ID, EARLIER), deadline), true);
        wire.cross(new BatchCall.Drop(List.of(ID), List.of(EARLIER), deadline), true);
        wire.cross(new BatchCall.Open(TERM, EPOCHS, RECEIPTS, 14, deadline), true);
    }

    @Test
    void theCallsAboutSegmentsCross() {
        CommandBatch large = CommandBatch.of(
                ID, TERMS, 7, new CommandBatch.Segments(3, WRITE, ImmutableSet.of(WRITE.key())), RECEIPTS);
        List<Bytes> segments = List.of(CallsOnTheWireTest.WRITES.encode(), Bytes.utf8("next"));

        wire.cross(
                new BatchCall.SpillProgram(-3, CallsOnTheWireTest.PROGRAM, 2, true, deadline),
                new BatchCall.Spilled(3, ID));
        wire.cross(
                new BatchCall.SpillProgram(-3, CallsOnTheWireTest.PROGRAM, 2, false, deadline),
                BatchCall.Spilled.NOTHING);
        wire.cross(new BatchCall.FetchSegments(ID, 1, deadline), segments);
        wire.cross(new BatchCall.StoreSegments(ID, 1, segments, true, deadline), 3);
        wire.cross(new BatchCall.Restore(7, large, deadline), true);
        wire.cross(new BatchCall.ListHeld(deadline), List.of(new BatchCall.HeldHeader(large.header(), true, false, 1)));
    }

    @Test
    void commandsKeepTheirTicketAndTheirRetries() {
        for (Retries retries : List.of(Retries.NONE, Retries.ANYWHERE, Retries.THIS_ONE)) {
            var mode = new Requests.Execute.Mode(retries, Requests.Execute.Durability.AT_ONCE)
                    .with(Requests.Execute.Option.BATCHED)
                    .in(EPOCH);
            var requests = List.of(new LatchRequest(LatchRequest.Action.RELEASE, WRITE.key()));

            wire.cross(
                    new Requests.Execute(7, requests, new CommandId(1, 2), 0, 0, mode, deadline, TICKET),
                    List.of(Execution.unchanged(Reply.OK)));
        }
    }

    @Test
    void theEndOfAPullKeepsItsTerms() throws MalformedException {
        PullMessage end = new PullMessage.End(
                FIRST, 1, 2, true, DotSet.EMPTY, true, 3, "asker", 7, true, new TermState(TERM, new Term(4, 1)));

        assertThat(PullCodec.decode(PullCodec.encode(end))).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            placement: 1                                                    | no call
            replicate { batch { record: "no batch" } }                      | checksum
            replicate { stable { number: 1 } }                              | node
            prepare { partitions: 1 }                                       | term
            prepare { term { counter: 1 } }                                 | one partition
            accept { term { counter: 1 } partitions: [1, 1] }               | twice
            open { term { counter: 1 } epochs { key: 4000000 } }            | partition
            open { term { counter: 1 } receipts { ticket { number: 1 } } }  | CALL_FATE_ANSWERED
            find_receipt { }                                                | ticket
            find_receipt { ticket { number: 18000000000000000000 } }        | too large
            """)
    void anInvalidCallIsToldWhy(String text, String why) throws Exception {
        CallBatchRequest request = TextFormat.parse(text, CallBatchRequest.class);

        assertThatThrownBy(() -> wire.stub().callBatch(request)).hasMessageContainingAll("INVALID_ARGUMENT", why);
    }

    @Test
    void anEmptyAnswerDoesNotSayThatAProgramIsUndone() {
        var commit = new BatchCall.CommitProgram(7, 1, CallsOnTheWireTest.PROGRAM, 2, EPOCHS, List.of(), deadline);

        assertThatThrownBy(() -> BatchCallCodec.decode(CallBatchResponse.getDefaultInstance(), commit))
                .isInstanceOf(MalformedException.class);
    }
}
