package io.dotkv.redis.rdb;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.ValueBudget;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.collections.Element;
import io.dotkv.redis.database.Errors;

/**
 * Bounds one value that a command builds in memory, and takes its memory from that of the node. One thread at a time.
 */
public final class PayloadBudget implements ValueBudget {

    /** The largest string, and room for its frame. */
    private static final int MAX_BYTES = Allowance.MAX_BYTES + (64 << 10);

    private static final int ELEMENT_OVERHEAD_BYTES = 128;

    private final ByteBudget room;
    private final long requestBytes;
    private long elements;
    private long elementBytes;
    private long bufferBytes;
    private long takenBytes;

    /** @param requestBytes what the request of the command holds of the same memory */
    public PayloadBudget(ByteBudget room, long requestBytes) {
        this.room = room;
        this.requestBytes = requestBytes;
    }

    @Override
    public Element keep(Element element) {
        elementBytes += element.sizeBytes();
        checkCount(++elements);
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
        check(items <= Allowance.MAX_ITEMS);
    }

    private static void check(boolean fits) {
        CommandException.unless(
                fits, "ERR DUMP and RESTORE take at most 250000 elements and 16 MiB: copy the key in parts");
    }

    private void take(long bytes) {
        if (!room.tryTake(bytes, takenBytes)) {
            throw Errors.noRoom("value", requestBytes + takenBytes + bytes, room);
        }
        takenBytes += bytes;
    }

    /** Gives the memory back. */
    public void release() {
        room.release(takenBytes);
        takenBytes = 0;
    }
}
