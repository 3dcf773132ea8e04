/**
 * Coordinates commands on ordinary keys. {@link io.dotkv.replication.command.CommandRequests} divides an operation into
 * sequences that run side by side: {@code SplitPipeline} for a pipeline, and {@code StagedCommit} for the end of a
 * script. {@code CommandCoordination} gets the deltas of one sequence from their preferred replicas, and its shell
 * {@code PendingCommands} hands each delta to the same spread that puts use.
 */
@NullMarked
package io.dotkv.replication.command;

import org.jspecify.annotations.NullMarked;
