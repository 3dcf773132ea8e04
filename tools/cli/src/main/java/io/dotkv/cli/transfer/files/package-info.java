/**
 * Whole files in and out of a cluster: {@link io.dotkv.cli.transfer.files.Format} is how an entry is written on a line,
 * {@link io.dotkv.cli.transfer.files.Loader} puts entries, {@link io.dotkv.cli.transfer.files.EntrySource} reads them
 * back in key order.
 */
@NullMarked
package io.dotkv.cli.transfer.files;

import org.jspecify.annotations.NullMarked;
