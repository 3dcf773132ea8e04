package io.dotkv.storage.api;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * The ballot under which batches are proposed and recovered, as in Multi-Paxos. Unlike an epoch, a term is durable.
 *
 * @param node the number of the node that has begun the term
 */
public record Term(long counter, int node) implements Comparable<Term> {
    public static final Term NONE = new Term(0, 0);

    public boolean isAfter(Term other) {
        return compareTo(other) > 0;
    }

    public Term max(Term other) {
        return other.isAfter(this) ? other : this;
    }

    @Override
    public int compareTo(Term other) {
        return counter != other.counter ? Long.compare(counter, other.counter) : Integer.compare(node, other.node);
    }

    public void writeTo(ByteWriter writer) {
        writer.writeVarint(counter);
        writer.writeVarint(node);
    }

    public static Term readFrom(ByteReader reader) throws MalformedException {
        return checked(reader.readVarint(), reader.readVarint());
    }

    /** The term that a message names. */
    public static Term checked(long counter, long node) throws MalformedException {
        if (counter < 0 || counter > Long.MAX_VALUE / 2 || node < 0 || node > Integer.MAX_VALUE) {
            throw new MalformedException("there is no term " + counter + " of node " + node);
        }
        return new Term(counter, (int) node);
    }
}
