/**
 * RDB, the binary format of Redis. {@link io.dotkv.commands.rdb.DumpedValue} is one value, as {@code DUMP} and
 * {@code RESTORE} have it. {@link io.dotkv.commands.rdb.RdbFile} reads a file of such values as a stream, and
 * {@link io.dotkv.commands.rdb.RdbFileWriter} writes one.
 */
@NullMarked
package io.dotkv.commands.rdb;

import org.jspecify.annotations.NullMarked;
