/**
 * {@code dotkv import}: copies the keys of a Redis or Valkey. An {@code ImportSource} hands its keys to the
 * {@code Importer}, which gives each to a worker. A {@code SourceKey} reads one key page by page, an
 * {@code ImportTarget} writes it as an ordinary or a strict key, and the {@code ImportTally} counts and shows what
 * became of it.
 */
@NullMarked
package io.dotkv.transfer.redis;

import org.jspecify.annotations.NullMarked;
