package io.dotkv.storage.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;

/** The form of replies in a {@link CallReceipt}. Each begins with a letter for its type. */
public final class ReceiptReplies {

    /** A reply of up to this size survives the failure of its home. */
    private static final int PROMISED_BYTES = 64 << 10;

    private static final int FRAMING_BYTES = 4 << 10;
    /** A reply of more memory than this cannot fit into a receipt, so it is not encoded. */
    public static final long MAX_WEIGHT_BYTES = 32L * CallReceipt.MAX_REPLY_BYTES;

    private static final List<Executed.Effect> EFFECTS =
            List.of(Executed.Effect.NONE, Executed.Effect.CHANGED, Executed.Effect.DELETED);

    private ReceiptReplies() {}

    /** Whether a request may follow replies of this weight in one call. A write needs room in the receipt. */
    public static boolean hasRoomFor(KeyRequest request, long earlierBytes) {
        long leftBytes = CallReceipt.MAX_REPLY_BYTES - FRAMING_BYTES - earlierBytes;
        return leftBytes >= PROMISED_BYTES
                || !(request instanceof Command command && command.writes())
                || (leftBytes > 0 && !command.readsOldValue());
    }

    /** @param weightBytes of their replies together */
    public static CallReceipt receiptOf(CallTicket ticket, List<Execution> executions, long weightBytes) {
        if (weightBytes > MAX_WEIGHT_BYTES) {
            return CallReceipt.unknown(ticket);
        }
        ByteWriter writer = new ByteWriter(16 * executions.size());
        for (Execution execution : executions) {
            Delta delta = execution.delta();
            ReplyFormat.write(writer, execution.reply());
            writer.writeByte(EFFECTS.indexOf(execution.effect()));
            writer.writeByte(delta == null ? 0 : 1);
            if (delta != null) {
                Encoding.writeDot(writer, delta.events().getLast());
            }
        }
        return CallReceipt.answered(ticket, Bytes.wrap(writer.toByteArray()));
    }

    /**
     * The executions of the first requests. Each delta only names the last event of its command, for {@code WAIT}, and
     * must not be sent to a replica.
     */
    public static List<Execution> executionsOf(CallReceipt receipt, List<? extends KeyRequest> requests)
            throws MalformedException {
        ByteReader reader = new ByteReader(receipt.replies().array());
        List<Execution> executions = new ArrayList<>();
        do {
            Reply reply = ReplyFormat.read(reader);
            Executed.Effect effect = EFFECTS.get(reader.readSize(EFFECTS.size() - 1));
            Dot last = reader.readByte() == 0 ? null : Encoding.readDot(reader);
            Key key = requests.get(executions.size()).key();
            executions.add(new Execution(
                    reply,
                    effect,
                    last == null ? null : new Delta(key, List.of(), DotSet.of(last), List.of(last)),
                    "",
                    0));
        } while (reader.remaining() > 0 && executions.size() < requests.size());
        reader.expectEnd();
        return executions;
    }
}
