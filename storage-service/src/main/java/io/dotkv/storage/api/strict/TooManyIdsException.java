package io.dotkv.storage.api.strict;

import io.dotkv.kernel.types.ImpossibleChangeException;

/** A group holds as many receipts as it may, and takes no transaction with a new request id. */
public final class TooManyIdsException extends ImpossibleChangeException {
    TooManyIdsException() {
        super(Group.TOO_MANY_IDS);
    }
}
