package io.dotkv.replication.epoch;

/** Whether the reply of a command may be given, as far as the command's epoch is concerned. */
public enum EpochVerdict {
    COUNTS,
    /** Another home may have run commands without knowing of this one. */
    ENDED,
    /** Too few replicas have answered. */
    UNKNOWN;

    /** Says in an error message why no reply is given. */
    public String trouble() {
        return this == ENDED
                ? "its home was replaced, or its latches have expired"
                : "too few replicas have confirmed its home";
    }
}
