/**
 * Gives each partition one home at a time. The replicas only store promises. Each coordinator that has commands polls
 * them, and takes whichever step is due, so any node can finish a change that another has begun.
 *
 * <p>{@code PromiseTally} counts the answers to a poll. From it, {@code HomeLease} concludes where commands may run and
 * whether their replies may be given, and {@code EpochPlan} the next step. {@code EpochRounds} puts the steps in
 * order. {@code EpochKeeper} is the shell of this core for the partitions of one {@code HomeGroup}, and {@link
 * io.dotkv.replication.epoch.Homes} is what commands ask.
 */
@NullMarked
package io.dotkv.replication.epoch;

import org.jspecify.annotations.NullMarked;
