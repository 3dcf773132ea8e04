package io.dotkv.redis.forward;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.redis.database.Footprint;
import io.dotkv.redis.database.ProgramReceipt;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.IssuedTicket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Learns from its receipt what has become of a forwarded program.
 *
 * @param doubted the outcome that stays if the receipt does not tell
 */
record ReceiptOutcome(Session session, SentProgram sent, Scope scope, ProgramOutcome doubted) {

    /** The stage completes on the session's scheduler. */
    CompletionStage<ProgramOutcome> find(IssuedTicket ticket) {
        return session.caller()
                .onScheduler(
                        ticket.findReceipt(session.databases().deadlineNanos()).toCompletableFuture())
                .thenCompose(receipt -> switch (receipt.fate()) {
                    case ANSWERED -> answered(receipt.replies());
                    case CANCELLED ->
                        CompletableFuture.completedFuture(
                                sent.hasPublished() ? doubted : ProgramOutcome.NotBegun.UNABLE);
                    case UNKNOWN -> CompletableFuture.completedFuture(doubted);
                });
    }

    private CompletionStage<ProgramOutcome> answered(Bytes content) {
        try {
            ProgramReceipt receipt = ProgramReceipt.decode(content);
            return session.caller()
                    .onScheduler(sent.publishRest(receipt.messages()))
                    .thenApply(_ -> outcomeOf(receipt));
        } catch (MalformedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A receipt shows that a majority has the writes. Any key that the program names may have got elements. */
    private ProgramOutcome outcomeOf(ProgramReceipt receipt) {
        ClientProgram program = sent.program.program();
        List<Requester.Place> fed = scope.keys().stream()
                .map(key -> new Requester.Place(program.database(), key))
                .toList();
        return new ProgramOutcome.Done(
                program.isPipeline()
                        ? Reply.array(receipt.replies())
                        : receipt.replies().getFirst(),
                new Footprint(0, fed, receipt.writes(), 1),
                receipt.compiled());
    }
}
