/**
 * Coordinates commands on ordinary keys. {@link io.dotkv.replication.command.CommandRoute} chooses the replica that
 * runs the next ones, and {@link io.dotkv.replication.command.PendingCommands} calls it and spreads their changes.
 */
@NullMarked
package io.dotkv.replication.command;

import org.jspecify.annotations.NullMarked;
