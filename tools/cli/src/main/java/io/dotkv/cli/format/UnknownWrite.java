package io.dotkv.cli.format;

import io.dotkv.client.call.UnknownOutcomeException;

/** A write with an unknown outcome, with the command that resolves it. */
public final class UnknownWrite extends Exception {
    private final String reason;

    public UnknownWrite(UnknownOutcomeException failure, String requestId) {
        super(sentence(String.valueOf(failure.getMessage()), requestId), failure);
        this.reason = failure.reason();
    }

    /** The stable reason of the error. */
    public String reason() {
        return reason;
    }

    private static String sentence(String said, String requestId) {
        return said.contains(requestId)
                ? said
                : said + " The write may take effect; to find out, repeat the command with --request-id " + requestId
                        + ".";
    }
}
