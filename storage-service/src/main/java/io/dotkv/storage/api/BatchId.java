package io.dotkv.storage.api;

import io.dotkv.kernel.Actor;

/** Names a {@link CommandBatch} by the process that has sealed it. */
public record BatchId(Actor origin, long number) {}
