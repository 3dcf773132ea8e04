package io.dotkv.commands.verbs;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;

/** One of the {@link StringParts}, with its offset as a number. A whole string is a part at the offset 0. */
public record StringPart(int offset, Bytes bytes) {
    public static StringPart of(Element part) {
        return new StringPart(part.name().isEmpty() ? 0 : (int) Argument.count(part.name()), part.value());
    }

    public int end() {
        return offset + bytes.length();
    }
}
