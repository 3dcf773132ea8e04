package io.dotkv.storage.api.engine;

/**
 * A part of the stored data has a wrong checksum, or the disk cannot read it. Nothing can be said about what was there;
 * the rest of the engine may be intact, and writing may go on.
 */
public final class DamagedDataException extends EngineException {
    public DamagedDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
