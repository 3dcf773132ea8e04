package io.dotkv.simulation.machine;

import io.dotkv.storage.api.engine.EngineException;

/** A disk failure that the run injected. Any other failure of a storage is a defect. */
final class DiskFault extends EngineException {
    DiskFault(String message) {
        super(message);
    }
}
