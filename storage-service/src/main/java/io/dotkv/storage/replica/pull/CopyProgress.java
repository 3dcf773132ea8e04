package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.PartitionClock.ResumePoint;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The durable point at which an interrupted full answer continues, from any sender. It is written in the batch of the
 * rows that it describes. The rules: {@code docs/internals/decisions/0033-resumed-copies.md}.
 *
 * <p>One thread.
 */
final class CopyProgress {
    private final byte[] place;
    private @Nullable ResumePoint point;
    private volatile DotSet floors = DotSet.EMPTY;
    private boolean isChanged;
    private Runnable onChange = () -> {};

    CopyProgress(View view, EngineKeys keys) {
        this.place = keys.resume();
        byte[] encoded = view.get(place);
        try {
            if (encoded != null) {
                ByteReader reader = ByteReader.checked(encoded);
                this.floors = Encoding.readDotSet(reader);
                this.point = new ResumePoint(reader.readBytes(), Encoding.readDotSet(reader));
            }
        } catch (MalformedException damaged) {
            // The copy starts from the first key.
            this.isChanged = true;
        }
    }

    void onChange(Runnable listener) {
        onChange = listener;
    }

    /** The retired actors of which the clock has only events that came with this copy. Any thread. */
    DotSet floors() {
        return floors;
    }

    Optional<ResumePoint> point() {
        return Optional.ofNullable(point);
    }

    /** What the point covers of a key. */
    DotSet covered(Key key) {
        return point != null && key.bytes().compareTo(point.after()) <= 0 ? point.covered() : DotSet.EMPTY;
    }

    /** Whether a range leaves no gap, its sender has all that the point covers, and the replica has the rest. */
    boolean isContinuedBy(PullMessage.KeyRange range, DotSet clock) {
        return point != null
                && range.after().compareTo(point.after()) <= 0
                && range.covered().containsAll(point.covered())
                && clock.containsAll(range.covered().minus(point.covered()));
    }

    /** A range has been joined; with the clock before and after it. */
    void took(PullMessage.KeyRange range, DotSet before, DotSet clock) {
        if (range.upTo().isEmpty()) {
            return;
        }
        Bytes last = range.upTo().get();
        // A sender that has less, such as another new replica, does not replace the point.
        if (range.after().isEmpty() && (point == null || range.covered().containsAll(point.covered()))) {
            DotSet theirs = range.covered().wholeBoots();
            boolean hadNone = before.union(floors).intersect(theirs).actors().isEmpty();
            floors = hadNone ? theirs : DotSet.EMPTY;
            set(new ResumePoint(last, range.covered()));
        } else if (point != null && isContinuedBy(range, clock) && last.compareTo(point.after()) > 0) {
            set(new ResumePoint(last, point.covered()));
        }
    }

    /** Forgets the point if what it covers meets a condition. That is always safe. */
    void forgetIf(Predicate<DotSet> condition) {
        if (point != null && condition.test(point.covered())) {
            floors = DotSet.EMPTY;
            set(null);
        }
    }

    private void set(@Nullable ResumePoint next) {
        point = next;
        isChanged = true;
        onChange.run();
    }

    boolean isChanged() {
        return isChanged;
    }

    void addTo(Engine.Batch batch) {
        if (isChanged && point != null) {
            ByteWriter writer = new ByteWriter(64);
            Encoding.writeDotSet(writer, floors);
            writer.writeBytes(point.after());
            Encoding.writeDotSet(writer, point.covered());
            writer.writeChecksum();
            batch.put(place, writer.toByteArray());
        } else if (isChanged) {
            batch.delete(place);
        }
        isChanged = false;
    }
}
