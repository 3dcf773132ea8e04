/**
 * CSV as spreadsheets save it: RFC 4180, with any line break and delimiter.
 *
 * <p>{@link io.dotkv.cli.transfer.csv.CsvReader} splits UTF-8 into {@link io.dotkv.cli.transfer.csv.CsvRow}s.
 * {@link io.dotkv.cli.transfer.csv.CsvSample} has the beginning of a file, and settles its
 * {@link io.dotkv.cli.transfer.csv.CsvLayout} or refuses to guess. {@link io.dotkv.cli.transfer.csv.CsvPairs} takes the
 * key and the value out of a row, and {@link io.dotkv.cli.transfer.csv.CsvWriter} writes them.
 */
@NullMarked
package io.dotkv.cli.transfer.csv;

import org.jspecify.annotations.NullMarked;
