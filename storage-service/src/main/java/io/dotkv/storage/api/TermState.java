package io.dotkv.storage.api;

/**
 * The terms of one replica.
 *
 * @param promised the replica takes no batch of an earlier term
 * @param accepted the last term whose recovery the replica knows. A batch of an earlier term is void or stable
 */
public record TermState(Term promised, Term accepted) {
    public static final TermState NONE = new TermState(Term.NONE, Term.NONE);

    public TermState merge(TermState other) {
        return new TermState(promised.max(other.promised), accepted.max(other.accepted));
    }
}
