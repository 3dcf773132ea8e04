package io.dotkv.redis.program;

import com.google.common.primitives.Longs;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds out whether one wait of a program is part of a deadlock, and whether this program is the one to give way, that
 * is, to release its latches.
 *
 * <p>Each wait has a random rank. A waiting program leaves a note on its latches, with its own rank and all higher
 * ranks that it finds on the latches that it waits for. So in a cycle only the highest rank returns to its owner. A
 * program that has not written ranks above all programs that have written, because it can begin again without any
 * visible effect.
 *
 * <p>Source: Chang and Roberts, <i>An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations
 * of Processes</i>, CACM 1979.
 */
final class DeadlockProbe {

    private static final long HAS_NOT_WRITTEN = 1L << 62;

    private final long rank;
    private final TreeSet<Long> ranks = new TreeSet<>();

    DeadlockProbe(long random, boolean hasWritten) {
        this.rank = random >>> 2 | (hasWritten ? 0 : HAS_NOT_WRITTEN);
        ranks.add(rank);
    }

    /** Extracts the notes of other programs from the replies to a probe, which is a renewal of the latches. */
    static List<Bytes> notesIn(List<Reply> replies) {
        List<Bytes> notes = new ArrayList<>();
        for (Reply reply : replies) {
            if (reply instanceof Reply.Bulk(Bytes note) && !note.isEmpty()) {
                notes.add(note);
            }
        }
        return notes;
    }

    /** Whether the program that has left a note has written. The first rank in a note is that program's own. */
    static boolean isOfWriter(Bytes note) {
        return note.length() >= Long.BYTES && Longs.fromByteArray(note.array()) < HAS_NOT_WRITTEN;
    }

    /** The note that the program leaves on its latches: its own rank, and the higher ranks that it has found. */
    Bytes note() {
        ByteBuffer note = ByteBuffer.allocate(Math.min(ranks.size() * Long.BYTES, LatchRequest.MAX_NOTE_BYTES));
        ranks.stream().limit(note.capacity() / Long.BYTES).forEach(note::putLong);
        return Bytes.wrap(note.array());
    }

    /** Takes the notes on the latches that the program waits for, and returns whether it has to give way. */
    boolean mustGiveWay(List<Bytes> notes) {
        ranks.clear();
        for (Bytes note : notes) {
            for (ByteBuffer found = ByteBuffer.wrap(note.array()); found.remaining() >= Long.BYTES; ) {
                ranks.add(found.getLong());
            }
        }
        ranks.headSet(rank).clear();
        return !ranks.add(rank);
    }
}
