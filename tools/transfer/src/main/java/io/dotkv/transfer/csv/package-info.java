/**
 * CSV as spreadsheets save it: RFC 4180, with any line break and delimiter.
 *
 * <p>{@link io.dotkv.transfer.csv.CsvReader} splits UTF-8 into {@link io.dotkv.transfer.csv.CsvRow}s.
 * {@link io.dotkv.transfer.csv.CsvSample} has the beginning of a file, and settles its
 * {@link io.dotkv.transfer.csv.CsvLayout} or refuses to guess. {@link io.dotkv.transfer.csv.CsvPairs} takes the
 * key and the value out of a row, and {@link io.dotkv.transfer.csv.CsvWriter} writes them.
 */
@NullMarked
package io.dotkv.transfer.csv;

import org.jspecify.annotations.NullMarked;
