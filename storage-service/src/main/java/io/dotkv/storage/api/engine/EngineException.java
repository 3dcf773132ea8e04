package io.dotkv.storage.api.engine;

/** The engine failed, for example because the disk is full or failing, or files are damaged. */
public class EngineException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }
}
