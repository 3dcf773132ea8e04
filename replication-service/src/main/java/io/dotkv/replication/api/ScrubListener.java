package io.dotkv.replication.api;

/** Receives the progress of a requested scrub. */
@FunctionalInterface
public interface ScrubListener {
    /** Hears how far it is, several times a second; whether it is to go on. Does not block. */
    boolean heard(ScrubReport soFar);
}
