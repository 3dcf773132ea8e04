package io.dotkv.commands;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;

/**
 * Waits until a change of a key is durable. Only coordinators of format 6 send it.
 *
 * <p>It is sent to a replica that has made the change and has replied without
 * waiting for the disk. The reply is nil if the change may be lost, as after a restart of the replica. Otherwise the
 * reply is the storage's number of shards, by which coordinators of format 6 split later pipelines.
 *
 * @param event the first event of the change
 */
public record ConfirmRequest(Key key, Dot event) implements KeyRequest {}
