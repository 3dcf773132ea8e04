package io.dotkv.commands.stream;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the trimming options of {@code XADD} and {@code XTRIM}, and runs one step of the trim. A trim of many entries
 * is a long command, and takes several steps. Used by one thread.
 */
final class StreamTrim {

    /**
     * An approximate trim, one with {@code ~}, removes whole blocks of this many entries, so that most commands remove
     * nothing. Blocks are not stored. Each actor numbers the entries that it adds, and the numbers 1 to 100 count as
     * one block, 101 to 200 as the next.
     */
    static final int BLOCK = 100;

    /** With a small {@code MAXLEN}, a block has {@code MAXLEN / 2} entries, but at least this many. */
    private static final int SMALLEST_BLOCK = 10;

    /**
     * If only a part of a block is to be trimmed, an approximate trim keeps that part, unless it has at least this many
     * bytes. That is the size at which Redis ends a block. The part's size is estimated from the stream's lowest entry.
     */
    private static final int BLOCK_BYTES = 4096;

    private static final long DEFAULT_LIMIT = 100 * BLOCK;

    private long maxLength = -1;
    private @Nullable StreamId minId;
    private boolean isApproximate;
    private long limit = -1;

    /**
     * Reads a trimming option at the start of the words. Returns how many words the option has, or 0 if the words begin
     * with no trimming option.
     */
    int read(List<Bytes> words) {
        String option = words.size() < 2 ? "" : Argument.option(words.getFirst());
        if (option.equals("limit")) {
            limit = Argument.integer(words.get(1));
            CommandException.unless(limit >= 0, "ERR The LIMIT argument must be >= 0.");
            return 2;
        } else if (!option.equals("maxlen") && !option.equals("minid")) {
            return 0;
        }
        CommandException.unless(
                !isAsked(), "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
        isApproximate = words.size() > 2 && StreamIds.is(words.get(1), '~');
        int at = isApproximate || (words.size() > 2 && StreamIds.is(words.get(1), '=')) ? 2 : 1;
        if (option.equals("minid")) {
            minId = StreamIds.exact(words.get(at));
        } else {
            maxLength = Argument.integer(words.get(at));
            CommandException.unless(maxLength >= 0, "ERR The MAXLEN argument must be >= 0.");
        }
        return at + 1;
    }

    void check(boolean isOptional) {
        CommandException.unless(
                isAsked() || limit <= 0,
                "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
        CommandException.unless(
                isAsked() || isOptional, "ERR syntax error, XTRIM must be called with a trimming strategy");
        CommandException.unless(
                isApproximate || limit < 0, "ERR syntax error, LIMIT cannot be used without the special ~ option");
    }

    private boolean isAsked() {
        return maxLength >= 0 || minId != null;
    }

    /**
     * How many of the lowest entries have to go.
     *
     * @param added the id of an entry that this command adds, which counts too
     * @param removed how many entries earlier steps have removed
     */
    long due(SlotStream stream, @Nullable StreamId added, long removed) {
        if (!isAsked()) {
            return 0;
        }
        long length = stream.length() + (added == null ? 0 : 1);
        long excess = minId == null
                ? Math.max(0, length - maxLength)
                : added != null && minId.isAbove(added) ? length : stream.countBelow(minId);
        if (!isApproximate) {
            return excess;
        }
        long allowed = limit == 0 ? excess : Math.clamp((limit < 0 ? DEFAULT_LIMIT : limit) - removed, 0, excess);
        Entry first = allowed == 0 || allowed == length ? null : stream.first();
        if (first == null) {
            return allowed;
        }
        // A trim that stops at its LIMIT stays above MAXLEN anyway, so it uses full blocks, as Redis does.
        int block = minId == null && allowed == excess ? Math.clamp(maxLength / 2, SMALLEST_BLOCK, BLOCK) : BLOCK;
        long spared = Math.min(allowed, (first.origin().number() - 1 + allowed) % block);
        return spared * StreamReplies.bytesOf(first) < BLOCK_BYTES ? allowed - spared : allowed;
    }

    /**
     * What one step has done.
     *
     * @param hasMore whether another step has to follow
     * @param hasSpared whether the step has kept an entry that a consumer group needs
     */
    record Step(long removed, boolean hasMore, boolean hasSpared) {}

    /**
     * Removes the lowest entries: at most {@code due} entries, and no more than fit into one step. A trim with
     * {@code MINID} skips the {@linkplain SparedEntries entries that a consumer group still needs}, such as one that
     * has arrived after the group had delivered a higher id.
     */
    Step removeLowest(SlotStream stream, long due) {
        if (due == 0) {
            return new Step(0, false, false);
        }
        SparedEntries spared = minId == null ? null : new SparedEntries(stream, minId);
        StreamId last = minId == null ? StreamId.MAX : minId.previous();
        Iterator<Entry> rest = stream.entries(StreamId.ZERO, last, false).iterator();
        boolean hasSpared = false;
        long removed = 0;
        for (long bytes = 0; removed < due && rest.hasNext(); ) {
            if (removed == SlotStream.STEP || bytes >= Allowance.MAX_BYTES) {
                return new Step(removed, true, hasSpared);
            }
            Entry entry = rest.next();
            StreamId kept = spared == null ? null : spared.upTo(entry);
            if (kept == null) {
                stream.remove(entry);
                bytes += StreamReplies.bytesOf(entry);
                removed++;
            } else {
                hasSpared = true;
                rest = last.isAbove(kept)
                        ? stream.entries(kept.next(), last, false).iterator()
                        : Collections.emptyIterator();
            }
        }
        return new Step(removed, false, hasSpared);
    }

    /** Whether a consumer group needs an entry that the trim would otherwise remove. */
    boolean spares(SlotStream stream, Entry entry) {
        return minId != null && new SparedEntries(stream, minId).upTo(entry) != null;
    }
}
