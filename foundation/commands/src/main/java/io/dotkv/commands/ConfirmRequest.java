package io.dotkv.commands;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;

/**
 * Waits until a change of a key is durable at the replica that has made the change and has deferred its commit. The
 * reply is the storage's number of shards, or nil if the replica has restarted since it made the change.
 *
 * @param event the first event of the change
 */
public record ConfirmRequest(Key key, Dot event) implements KeyRequest {}
