package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a {@link PagedString}. All pages of a string have one size. Immutable.
 *
 * <p>Each bit has a count of its flips, and is 1 if that count is odd. Concurrent pages merge by the maximum of each
 * count. So changes of different bits all stay, and a bit that was cleared does not come back. A change of bytes begins
 * a new <i>epoch</i> with new counts, and only the newest epoch of a page counts.
 *
 * <p>The counts are kept in <i>planes</i>: plane k has bit k of each count. Plane 0 is therefore the content, and a
 * page in which no bit was ever cleared has no other.
 */
final class StringPage {
    private static final byte[] NO_BITS = new byte[PagedString.PAGE_BYTES];
    private static final byte[] NO_WIDE_BITS = new byte[PagedString.WIDE_PAGE_BYTES];
    private static final Comparator<@Nullable WriteStamp> EPOCHS = Comparator.nullsFirst(Comparator.naturalOrder());

    /** Null before the first change of bytes. */
    private final @Nullable WriteStamp epoch;

    private final List<byte[]> planes;

    /** A plane of this page's size with only zeros. */
    private final byte[] noBits;

    private StringPage(int size, @Nullable WriteStamp epoch, List<byte[]> planes) {
        this.noBits = size == NO_BITS.length ? NO_BITS : NO_WIDE_BITS;
        int count = planes.size();
        while (count > 0 && Arrays.equals(planes.get(count - 1), noBits)) {
            count--;
        }
        this.epoch = epoch;
        this.planes = planes.subList(0, count);
    }

    /** A page that nobody has written. */
    static StringPage zeros(int size) {
        return new StringPage(size, null, List.of());
    }

    /** The page of a whole value with these bytes, which fill it. */
    static StringPage of(byte[] content) {
        return new StringPage(content.length, null, List.of(content));
    }

    /** The content. The caller must not change it. */
    byte[] bytes() {
        return plane(0);
    }

    private byte[] plane(int index) {
        return index < planes.size() ? planes.get(index) : noBits;
    }

    /** Whether it says no more than an absent page. */
    boolean isUnwritten() {
        return epoch == null && planes.isEmpty();
    }

    /** The page after a change of bytes. */
    StringPage withBytes(byte[] content, WriteStamp stamp) {
        return new StringPage(noBits.length, stamp.above(epoch), List.of(content));
    }

    /** The page after a flip of each bit that differs from this content. */
    StringPage withBits(byte[] content) {
        List<byte[]> raised = new ArrayList<>();
        for (int index = 0; index <= planes.size() && index < Long.SIZE; index++) {
            raised.add(plane(index).clone());
        }
        byte[] old = bytes();
        for (int at = 0; at < noBits.length; at++) {
            int carry = (old[at] ^ content[at]) & 0xff;
            for (int index = 0; carry != 0 && index < raised.size(); index++) {
                byte[] plane = raised.get(index);
                plane[at] = (byte) (plane[at] ^ carry);
                carry &= ~plane[at];
            }
        }
        return new StringPage(noBits.length, epoch, raised);
    }

    /** Commutative, associative and idempotent. */
    StringPage merge(StringPage other) {
        int order = EPOCHS.compare(epoch, other.epoch);
        if (order != 0 || planes.isEmpty() || other.planes.isEmpty()) {
            return order > 0 || (order == 0 && other.planes.isEmpty()) ? this : other;
        }
        byte[][] highest = new byte[Math.max(planes.size(), other.planes.size())][noBits.length];
        // From the highest plane down, the first one in which two counts differ tells the larger.
        byte[] mineIsLower = new byte[noBits.length];
        byte[] theirsIsLower = new byte[noBits.length];
        for (int index = highest.length - 1; index >= 0; index--) {
            byte[] myPlane = plane(index);
            byte[] theirPlane = other.plane(index);
            for (int at = 0; at < noBits.length; at++) {
                int mine = myPlane[at] & ~mineIsLower[at];
                int theirs = theirPlane[at] & ~theirsIsLower[at];
                highest[index][at] = (byte) (mine | theirs);
                mineIsLower[at] = (byte) (mineIsLower[at] | (theirs & ~mine));
                theirsIsLower[at] = (byte) (theirsIsLower[at] | (mine & ~theirs));
            }
        }
        return new StringPage(noBits.length, epoch, List.of(highest));
    }

    /** Each plane is written without the zeros at its ends. */
    void write(ByteWriter writer) {
        writer.writeByte(epoch == null ? 0 : 1);
        if (epoch != null) {
            epoch.write(writer);
        }
        writer.writeVarint(planes.size());
        for (byte[] plane : planes) {
            int from = Math.max(0, Arrays.mismatch(plane, noBits));
            int to = plane.length;
            while (to > from && plane[to - 1] == 0) {
                to--;
            }
            writer.writeVarint(from);
            writer.writeBytes(Bytes.wrap(Arrays.copyOfRange(plane, from, to)));
        }
    }

    static StringPage read(ByteReader reader, int size) throws MalformedException {
        WriteStamp epoch = reader.readSize(1) == 0 ? null : WriteStamp.read(reader);
        List<byte[]> planes = new ArrayList<>();
        for (int left = reader.readSize(Long.SIZE); left > 0; left--) {
            int from = reader.readSize(size);
            byte[] part = reader.readRaw(reader.readSize(size - from));
            planes.add(new byte[size]);
            System.arraycopy(part, 0, planes.getLast(), from, part.length);
        }
        return new StringPage(size, epoch, planes);
    }
}
