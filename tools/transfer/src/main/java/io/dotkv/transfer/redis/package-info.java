/**
 * {@code dotkv import}: copies a running Redis or Valkey. The {@code Importer} scans its keys and hands each to a
 * worker with a {@code SourceConnection} of its own. A {@code SourceKey} reads one key page by page, an
 * {@code ImportTarget} writes it as an ordinary or a strict key, and the {@code ImportTally} counts and shows what
 * became of it.
 */
@NullMarked
package io.dotkv.transfer.redis;

import org.jspecify.annotations.NullMarked;
