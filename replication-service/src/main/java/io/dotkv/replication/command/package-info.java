/**
 * Coordinates commands on ordinary keys. {@link io.dotkv.replication.command.CommandRequests} begins each operation on
 * the path that {@link CommandPath} chooses. {@code docs/internals/commands.md} says when each path is taken.
 *
 * <ul>
 *   <li>Direct: a {@link DirectStep} is one call of a program to the storage in this process.
 *   <li>Sequence: a {@link CommandCoordination} makes one call after the other. {@link PendingCommands} carries out its
 *       calls.
 *   <li>Split: a {@link SplitPipeline} latches its keys, and then runs one sequence for each shard, side by side.
 *   <li>Latches in order: one sequence acquires latches, replica by replica in an order that all nodes share.
 *   <li>Latches side by side: latch requests that never wait go to all their replicas at once.
 * </ul>
 *
 * <p>{@link CommandPath.Delivery} tells how the changes reach the other replicas. The staged changes of a program wait
 * for a {@link ProgramCommit}. {@link ProgramResend} sends the writes of an atomic program
 * again if no second replica has got them.
 */
@NullMarked
package io.dotkv.replication.command;

import org.jspecify.annotations.NullMarked;
