package io.dotkv.commands.rdb;

import io.dotkv.kernel.collections.Element;

/** Bounds what one value takes of the memory. Each method refuses with a {@code CommandException}. */
public interface ValueBudget {

    /** For a tool, whose memory no other client needs. */
    ValueBudget UNBOUNDED = new ValueBudget() {
        @Override
        public Element keep(Element element) {
            return element;
        }

        @Override
        public void buffer(long bytes) {}

        @Override
        public void checkCount(long items) {}
    };

    /** Counts an element that is kept, and returns it. */
    Element keep(Element element);

    /** Counts bytes that are decompressed or written. The length is unsigned. */
    void buffer(long bytes);

    /** Checks the number of the fields of an entry, or of the pending entries of a group. */
    void checkCount(long items);
}
