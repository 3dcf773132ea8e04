package io.dotkv.storage.replica;

import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Term;

/**
 * The term in which a home proposes the batches of a partition, after its recovery in this epoch.
 *
 * @param receiptsSince the home has all receipts of the tickets of this version and of later ones
 */
public record HomeTerm(HomeEpoch epoch, Term term, long receiptsSince) {
    public static final HomeTerm NONE = new HomeTerm(HomeEpoch.NONE, Term.NONE, Long.MAX_VALUE);
}
