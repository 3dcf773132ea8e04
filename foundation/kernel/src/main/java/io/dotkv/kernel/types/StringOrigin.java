package io.dotkv.kernel.types;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * Tells which whole string a header or a page is a change of. Only changes of one origin merge.
 *
 * <p>A string that began as a whole value has the stamp of that value, so replicas that put the same value into pages
 * agree. A <i>blank</i> string began at an absent key. Blank strings that were begun concurrently become one.
 *
 * @param first of the oldest write that has begun the string. Blank pages below it are left from an earlier string
 * @param last of the newest one. It ranks the string among concurrent values
 */
record StringOrigin(boolean isBlank, WriteStamp first, WriteStamp last) {
    static StringOrigin blank(WriteStamp stamp) {
        return new StringOrigin(true, stamp, stamp);
    }

    static StringOrigin ofValue(WriteStamp stamp) {
        return new StringOrigin(false, stamp, stamp);
    }

    /** Whether headers with the two origins are of one string. */
    boolean matches(StringOrigin other) {
        return isBlank ? other.isBlank : equals(other);
    }

    /** Whether a page with the other origin belongs to the string whose headers have this one. */
    boolean admits(StringOrigin ofPage) {
        return matches(ofPage) && ofPage.first.compareTo(first) >= 0;
    }

    /** Of two that match. */
    StringOrigin merge(StringOrigin other) {
        return new StringOrigin(
                isBlank,
                first.compareTo(other.first) <= 0 ? first : other.first,
                last.compareTo(other.last) >= 0 ? last : other.last);
    }

    /** {@link io.dotkv.kernel.PlainLeaves#rankOf} reads the time of the last stamp at its place. */
    void write(ByteWriter writer) {
        writer.writeByte(isBlank ? 1 : 0);
        last.write(writer);
        if (isBlank) {
            first.write(writer);
        }
    }

    static StringOrigin read(ByteReader reader) throws MalformedException {
        boolean isBlank = reader.readSize(1) == 1;
        WriteStamp last = WriteStamp.read(reader);
        return new StringOrigin(isBlank, isBlank ? WriteStamp.read(reader) : last, last);
    }
}
