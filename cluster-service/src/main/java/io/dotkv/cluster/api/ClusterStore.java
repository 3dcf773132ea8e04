package io.dotkv.cluster.api;

import io.dotkv.kernel.Bytes;
import java.io.IOException;
import java.util.Optional;

/**
 * Stores the durable state of a node's cluster layer: a few documents, each replaced as a whole. A port. One thread at
 * a time.
 */
public interface ClusterStore {
    /** What is kept. */
    enum Document {
        /** Who this node is, what its cluster was formed with, and whom it knows; a few kilobytes. */
        MEMBERS,
        /** The newest agreement that it knows; up to some hundred kilobytes. */
        AGREED,
        /** The record of its acceptor, as large. */
        ACCEPTOR,
        /** The formats of the other members. A node can start without them. */
        FORMATS,
        /** The boots that it has given to other members of its region. It is missing until there are any. */
        GRANTS
    }

    /**
     * A document.
     *
     * @param isCopy whether this is not known to be what was saved last: it was put back from a copy
     */
    record Saved(Bytes content, boolean isCopy) {}

    /**
     * What was saved last, or empty when nothing ever was.
     *
     * @throws IOException when it cannot be read or is damaged; never taken for empty
     */
    Optional<Saved> load(Document document) throws IOException;

    /** Replaces a document; it is durable when this returns. */
    void save(Document document, Bytes content) throws IOException;
}
