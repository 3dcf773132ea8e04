/**
 * {@code dotkv dump} and {@code dotkv load}. {@link io.dotkv.cli.transfer.Format} is how an entry is written on a line,
 * {@link io.dotkv.cli.transfer.Loader} puts the entries of a {@code LoadInput}, which may be CSV,
 * {@link io.dotkv.cli.transfer.EntrySource} reads them back in key order.
 */
@NullMarked
package io.dotkv.cli.transfer;

import org.jspecify.annotations.NullMarked;
