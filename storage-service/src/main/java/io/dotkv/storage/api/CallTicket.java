package io.dotkv.storage.api;

/**
 * Names one attempt of a call whose answer can be lost. Another attempt gets another ticket.
 *
 * @param sender a random number of the sending process
 * @param number counts the tickets of that process, from 1
 * @param floor the sender waits for no call with a lower number
 * @param version the version of the agreed state that the sender knew. A replica that has started in a later one may
 *     have forgotten the receipt
 */
public record CallTicket(long sender, long number, long floor, long version) {}
