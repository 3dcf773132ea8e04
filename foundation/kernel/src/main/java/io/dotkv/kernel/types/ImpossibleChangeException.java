package io.dotkv.kernel.types;

/** The current state of the key does not allow the change. The message says why, in a sentence without its end. */
public class ImpossibleChangeException extends Exception {
    public ImpossibleChangeException(String message) {
        super(message);
    }
}
