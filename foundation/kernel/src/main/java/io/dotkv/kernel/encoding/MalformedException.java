package io.dotkv.kernel.encoding;

/**
 * The bytes are not a valid encoding: truncated, altered, or of another origin. The message says what is wrong with
 * them.
 */
public sealed class MalformedException extends Exception permits NewerFormatException {
    public MalformedException(String message) {
        super(message);
    }
}
