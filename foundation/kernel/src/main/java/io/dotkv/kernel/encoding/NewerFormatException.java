package io.dotkv.kernel.encoding;

/**
 * The bytes have a correct checksum, and a version above those that this program knows. They are not damaged: a later
 * release wrote them.
 */
public final class NewerFormatException extends MalformedException {
    /** What an operator does about a data folder with such bytes. */
    public static final String ADVICE = "The data is not damaged: do not move or delete it. "
            + "Start the version of DotKV that wrote it, or a later one.";

    public NewerFormatException(String message) {
        super(message);
    }
}
