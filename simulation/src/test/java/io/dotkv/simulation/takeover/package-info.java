/**
 * The small simulation of epochs, batches, recoveries and receipts. A {@code ModelProcess} runs the product's {@code
 * Homes}, {@code BatchSender} and {@code ReceiptSearch}. Its storage is a model around the product's {@code
 * EpochAcceptor}, {@code BatchAcceptor} and {@code ReceiptTable}. {@code TakeoverWorld} has the faults, and {@code
 * Ledger} judges what clients see.
 */
@NullMarked
package io.dotkv.simulation.takeover;

import org.jspecify.annotations.NullMarked;
