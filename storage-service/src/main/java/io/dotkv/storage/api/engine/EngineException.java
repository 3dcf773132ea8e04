package io.dotkv.storage.api.engine;

/** The engine failed, for example because the disk is full or failing, or files are damaged. */
public class EngineException extends RuntimeException {
    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }
}
