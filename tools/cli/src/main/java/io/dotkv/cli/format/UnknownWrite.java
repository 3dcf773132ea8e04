package io.dotkv.cli.format;

import io.dotkv.client.call.UnknownOutcomeException;

/** A write with an unknown outcome, with the command that resolves it. */
public final class UnknownWrite extends Exception {
    private final String reason;

    /** @param options those that make a command the same write, such as {@code --request-id 7f3a} */
    public UnknownWrite(UnknownOutcomeException failure, String options) {
        super(
                failure.getMessage() + " The write may take effect; to find out, repeat the command with " + options
                        + ".",
                failure);
        this.reason = failure.reason();
    }

    /** The stable reason of the error. */
    public String reason() {
        return reason;
    }
}
