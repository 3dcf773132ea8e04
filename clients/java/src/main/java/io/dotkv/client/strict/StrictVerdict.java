package io.dotkv.client.strict;

import io.dotkv.proto.strict.v1.Result;

/** Whether a strict write was applied. Unless it was, nothing has changed. */
public enum StrictVerdict {
    APPLIED,
    /** A condition did not hold. */
    CONDITION_FAILED,
    /** A sum would have left its bounds. */
    OUT_OF_BOUNDS,
    /** A reason that only a newer version knows. */
    UNKNOWN;

    static StrictVerdict of(Result result) {
        return switch (result) {
            case APPLIED -> APPLIED;
            case CONDITION_FAILED -> CONDITION_FAILED;
            case OUT_OF_BOUNDS -> OUT_OF_BOUNDS;
            case RESULT_UNSPECIFIED, UNRECOGNIZED -> UNKNOWN;
        };
    }
}
