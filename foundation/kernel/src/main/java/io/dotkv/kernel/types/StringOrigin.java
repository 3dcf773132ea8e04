package io.dotkv.kernel.types;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;

/**
 * Tells which whole string a header or a page is a change of. Only changes of one origin merge.
 *
 * <p>A string that began as a whole value has the stamp of that value, so replicas that put the same value into pages
 * agree. A <i>blank</i> string began at an absent key. Blank strings that were begun concurrently become one.
 *
 * @param first of the oldest write that has begun the string. Blank pages below it are left from an earlier string
 * @param last of the newest one. It ranks the string among concurrent values
 */
record StringOrigin(Form form, WriteStamp first, WriteStamp last) {

    /** How the string began. */
    enum Form {
        VALUE,
        BLANK,
        /** As a whole value, which is cut into wide pages. */
        WIDE_VALUE
    }

    /** The index of a form in this list is its stored code. */
    private static final List<Form> FORMS = List.of(Form.VALUE, Form.BLANK, Form.WIDE_VALUE);

    static final int BLANK_CODE = FORMS.indexOf(Form.BLANK);

    static StringOrigin blank(WriteStamp stamp) {
        return new StringOrigin(Form.BLANK, stamp, stamp);
    }

    static StringOrigin ofValue(WriteStamp stamp) {
        return new StringOrigin(Form.VALUE, stamp, stamp);
    }

    static StringOrigin ofWideValue(WriteStamp stamp) {
        return new StringOrigin(Form.WIDE_VALUE, stamp, stamp);
    }

    boolean isBlank() {
        return form == Form.BLANK;
    }

    /** The size of each page of the string. */
    int pageBytes() {
        return form == Form.WIDE_VALUE ? PagedString.WIDE_PAGE_BYTES : PagedString.PAGE_BYTES;
    }

    /** Whether headers with the two origins are of one string. */
    boolean matches(StringOrigin other) {
        return isBlank() ? other.isBlank() : equals(other);
    }

    /** Whether a page with the other origin belongs to the string whose headers have this one. */
    boolean admits(StringOrigin ofPage) {
        return matches(ofPage) && ofPage.first.compareTo(first) >= 0;
    }

    /** Of two that match. */
    StringOrigin merge(StringOrigin other) {
        return new StringOrigin(
                form,
                first.compareTo(other.first) <= 0 ? first : other.first,
                last.compareTo(other.last) >= 0 ? last : other.last);
    }

    /** {@link io.dotkv.kernel.PlainLeaves#rankOf} reads the time of the last stamp at its place. */
    void write(ByteWriter writer) {
        writer.writeByte(FORMS.indexOf(form));
        last.write(writer);
        if (isBlank()) {
            first.write(writer);
        }
    }

    static StringOrigin read(ByteReader reader) throws MalformedException {
        Form form = FORMS.get(reader.readSize(FORMS.size() - 1));
        WriteStamp last = WriteStamp.read(reader);
        return new StringOrigin(form, form == Form.BLANK ? WriteStamp.read(reader) : last, last);
    }
}
