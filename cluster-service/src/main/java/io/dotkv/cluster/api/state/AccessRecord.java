package io.dotkv.cluster.api.state;

import io.dotkv.kernel.Bytes;

/**
 * The users, roles and tokens of a cluster. The register agrees on their bytes, and does not interpret them.
 *
 * @param revision how many changes made it; 0 for none
 * @param policy shown to nobody
 */
public record AccessRecord(long revision, Bytes policy) {
    /** Every value of the register contains the policy, so it has to stay small. */
    public static final int MAX_BYTES = 256 << 10;

    /** That of a new cluster. */
    public static final AccessRecord NONE = new AccessRecord(0, Bytes.EMPTY);

    public AccessRecord {
        if (revision < 0 || policy.length() > (revision == 0 ? 0 : MAX_BYTES)) {
            throw new IllegalArgumentException(
                    "an access policy has a positive revision and at most " + MAX_BYTES + " bytes");
        }
    }

    @Override
    public String toString() {
        return "access policy " + revision;
    }
}
