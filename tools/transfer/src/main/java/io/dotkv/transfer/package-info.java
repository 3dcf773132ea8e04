/**
 * {@code dotkv dump} and {@code dotkv load}. {@link io.dotkv.transfer.Format} is how an entry is written on a line,
 * {@code Loader} keeps the entries of a load in flight and counts their ends, and {@code EntryWriter} makes the calls
 * for one. The client routes and retries them.
 */
@NullMarked
package io.dotkv.transfer;

import org.jspecify.annotations.NullMarked;
