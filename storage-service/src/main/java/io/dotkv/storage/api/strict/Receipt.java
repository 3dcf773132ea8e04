package io.dotkv.storage.api.strict;

import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;

/**
 * The result of a transaction, which its group keeps for retries.
 *
 * @param id with the time for which it is still kept
 * @param version of the group after the transaction, and of the keys that it changed
 * @param numbers the sums of its increments, in order
 */
public record Receipt(TransactionId id, int fingerprint, Status status, long version, List<Long> numbers) {
    /** Whether it was applied, or why not. The codes are stored. */
    public enum Status {
        APPLIED('a'),
        CONDITION_FAILED('c'),
        OUT_OF_BOUNDS('b'),
        NOT_A_NUMBER('n'),
        GROUP_FULL('f');

        final char code;

        Status(char code) {
            this.code = code;
        }

        static Status of(int code) throws MalformedException {
            for (Status status : values()) {
                if (status.code == code) {
                    return status;
                }
            }
            throw new MalformedException("a receipt with the unknown status " + code);
        }
    }

    public boolean isApplied() {
        return status == Status.APPLIED;
    }

    Receipt after(long millis) {
        return new Receipt(id.after(millis), fingerprint, status, version, numbers);
    }
}
