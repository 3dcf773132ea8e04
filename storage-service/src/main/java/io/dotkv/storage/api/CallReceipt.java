package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;

/**
 * What has become of the call with a ticket.
 *
 * <pre>
 * 8 bytes sender, varint number, varint floor, varint version, byte fate, bytes replies
 * </pre>
 *
 * @param replies for {@link Fate#ANSWERED}, in a form that the sender of the call knows; otherwise empty
 */
public record CallReceipt(CallTicket ticket, Fate fate, Bytes replies) {
    /** Has room for a reply of 64 KiB, with its framing and the replies before it in a pipeline. */
    public static final int MAX_REPLY_BYTES = 96 << 10;

    private static final List<Fate> CODES = List.of(Fate.ANSWERED, Fate.CANCELLED, Fate.UNKNOWN);

    public enum Fate {
        ANSWERED,
        /** The call has changed nothing, and never will. */
        CANCELLED,
        /** The call may have taken effect, and its replies are too large or forgotten. */
        UNKNOWN
    }

    public static CallReceipt answered(CallTicket ticket, Bytes replies) {
        return replies.length() > MAX_REPLY_BYTES ? unknown(ticket) : new CallReceipt(ticket, Fate.ANSWERED, replies);
    }

    public static CallReceipt cancelled(CallTicket ticket) {
        return new CallReceipt(ticket, Fate.CANCELLED, Bytes.EMPTY);
    }

    public static CallReceipt unknown(CallTicket ticket) {
        return new CallReceipt(ticket, Fate.UNKNOWN, Bytes.EMPTY);
    }

    void writeTo(ByteWriter writer) {
        writer.writeLong(ticket.sender());
        writer.writeVarint(ticket.number());
        writer.writeVarint(ticket.floor());
        writer.writeVarint(ticket.version());
        writer.writeByte(CODES.indexOf(fate));
        writer.writeBytes(replies);
    }

    static CallReceipt readFrom(ByteReader reader) throws MalformedException {
        CallTicket ticket =
                new CallTicket(reader.readLong(), reader.readVarint(), reader.readVarint(), reader.readVarint());
        return new CallReceipt(ticket, CODES.get(reader.readSize(CODES.size() - 1)), reader.readBytes());
    }
}
