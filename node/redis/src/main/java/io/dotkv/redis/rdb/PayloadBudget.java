package io.dotkv.redis.rdb;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.ValueBudget;
import io.dotkv.kernel.collections.Element;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * Bounds one value that a command builds in memory, and takes its memory from that of the node. One thread at a time.
 */
public final class PayloadBudget implements ValueBudget {

    /** The largest string, and room for its frame. */
    private static final int MAX_BYTES = Allowance.MAX_BYTES + (64 << 10);

    private static final int ELEMENT_OVERHEAD_BYTES = 128;

    /** Bounds the time of decoding a value, in which its thread serves no other client. */
    private static final long MOST_MEMORY_BYTES = 192 << 20;

    private final ReplyRoom.@Nullable Hold hold;
    private final long maxBytes;
    private final long requestBytes;
    private long elementBytes;
    private long bufferBytes;
    private long takenBytes;

    /** @param requestBytes what the request of the command holds of the same memory */
    public PayloadBudget(Session session, long requestBytes) {
        this(
                session.caller().room().hold(),
                session.databases().settings().memory().replies().maxBytes(),
                requestBytes);
    }

    /** @param hold null to check only the limits */
    public PayloadBudget(ReplyRoom.@Nullable Hold hold, long maxBytes, long requestBytes) {
        this.hold = hold;
        this.maxBytes = Math.min(maxBytes, MOST_MEMORY_BYTES);
        this.requestBytes = requestBytes;
    }

    @Override
    public Element keep(Element element) {
        elementBytes += element.sizeBytes();
        check(elementBytes <= MAX_BYTES);
        take(element.sizeBytes() + ELEMENT_OVERHEAD_BYTES);
        return element;
    }

    @Override
    public void buffer(long bytes) {
        check(bytes >= 0 && bytes <= MAX_BYTES - bufferBytes);
        bufferBytes += bytes;
        take(bytes);
    }

    @Override
    public void checkCount(long items) {
        if (items > Math.max(Allowance.MAX_ITEMS, maxBytes / ELEMENT_OVERHEAD_BYTES)) {
            throw lackOfMemory();
        }
    }

    private static void check(boolean fits) {
        CommandException.unless(fits, "ERR DUMP and RESTORE take at most 16 MiB: copy the key in parts");
    }

    private void take(long bytes) {
        if (requestBytes + takenBytes + bytes > maxBytes) {
            throw lackOfMemory();
        }
        takenBytes += bytes;
        if (hold != null) {
            hold.resize(takenBytes);
        }
    }

    private CommandException lackOfMemory() {
        return new CommandException("ERR the value needs more than the " + (maxBytes >> 20)
                + " MiB that this node has for requests: work in parts"
                + (maxBytes < MOST_MEMORY_BYTES ? ", or raise --memory-mib" : ""));
    }

    /** Gives the memory back. */
    public void release() {
        if (hold != null) {
            hold.close();
        }
    }
}
