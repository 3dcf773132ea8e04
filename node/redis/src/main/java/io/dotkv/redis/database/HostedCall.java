package io.dotkv.redis.database;

import com.google.common.collect.Iterables;
import io.dotkv.bus.Topic;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.ReceiptReplies;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A program with a ticket, at the node to which it was forwarded. If its sender finds no receipt, it runs the program
 * again. So the program takes effect in one of two ways: in a single commit that carries its receipt, or after the
 * sender has <i>waived</i> the ticket, and so will never ask for a receipt.
 *
 * <p>If the commit with the receipt is undone, the ticket may have been cancelled. The program is then <i>given
 * back</i> to its sender, and does not run here again. Any thread.
 */
public final class HostedCall {

    /** After replies of this weight, the receipt of a pipeline could lack the room for one of 64 KiB. */
    private static final long FULL_BYTES = 24 << 10;

    private static final Failure NOT_WAIVED = new Failure(
            Failure.Reason.DEADLINE, "The script or transaction was not done: the client's node has not answered.");

    private final ProgramTicket ticket;
    private final Supplier<CompletionStage<Boolean>> waiver;
    private final Supplier<List<String>> compiled;
    private final List<Reply> replies = new ArrayList<>(1);
    private final List<ProgramReceipt.Message> messages = new ArrayList<>(0);
    private long replyBytes;
    private long messageBytes;
    private boolean isRunning;
    private volatile boolean isSplit;
    private volatile boolean isGivenBack;

    /** @param waiver asks the sender to waive the ticket, and tells whether it has */
    public HostedCall(
            ProgramTicket ticket, Supplier<CompletionStage<Boolean>> waiver, Supplier<List<String>> compiled) {
        this.ticket = ticket;
        this.waiver = waiver;
        this.compiled = compiled;
    }

    /** Holds back an operation that writes without a receipt until the ticket is waived. */
    <R> CompletionStage<Result<R>> admit(Operation<R> operation, Supplier<CompletionStage<Result<R>>> start) {
        if (!writesWithoutReceipt(operation)) {
            return start.get();
        }
        split();
        return waiver.get().thenCompose(isWaived -> isWaived ? start.get() : Result.refused(NOT_WAIVED));
    }

    private static boolean writesWithoutReceipt(Operation<?> operation) {
        if (operation instanceof RunCommands run) {
            return run.staged() == null
                    && Iterables.any(run.requests(), each -> each instanceof Command && each.writes());
        } else if (operation instanceof CommitCommands commit) {
            return commit.receipts().isEmpty();
        }
        return !(operation instanceof Operation.Authorize || operation instanceof StrictOperation.ReadFunctions)
                && Iterables.any(operation.access(), access -> access.role().writes());
    }

    /** Notes that no commit will have all changes of the program. */
    void split() {
        isSplit = true;
    }

    /** Begins a run. False if it is nested in another one, so that its reply is not that of the program. */
    synchronized boolean beginRun() {
        if (isRunning) {
            return false;
        }
        isRunning = true;
        replies.clear();
        messages.clear();
        replyBytes = 0;
        messageBytes = 0;
        return true;
    }

    synchronized void endRun() {
        isRunning = false;
    }

    synchronized void replied(Reply reply, long bytes) {
        replies.add(reply);
        replyBytes += bytes;
    }

    /** Notes a message of the present run, which may not have been sent yet. */
    public synchronized void published(Topic topic, Bytes payload) {
        ProgramReceipt.Message message = new ProgramReceipt.Message(topic, payload);
        messageBytes += message.sizeBytes();
        if (messageBytes <= CallReceipt.MAX_REPLY_BYTES) {
            messages.add(message);
        }
    }

    /** Whether the next script of a pipeline should be left to another call. */
    synchronized boolean isFull() {
        return replyBytes + messageBytes >= FULL_BYTES;
    }

    /** The receipt for the last commit of the present run; null if the program can have none. */
    synchronized ProgramTicket.@Nullable Answered receipt(SortedMap<PartitionId, DotSet> writes) {
        return isSplit
                ? null
                : new ProgramTicket.Answered(
                        ticket,
                        replyBytes > ReceiptReplies.MAX_WEIGHT_BYTES
                                ? Bytes.EMPTY
                                : new ProgramReceipt(replies, writes, compiled.get(), messages).encode());
    }

    void giveBack() {
        isGivenBack = true;
    }

    /** Whether the program has changed nothing, and its reply does not count. */
    public boolean isGivenBack() {
        return isGivenBack;
    }
}
