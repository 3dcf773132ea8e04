/**
 * The write-ahead log. A {@link io.dotkv.engine.journal.wal.FileJournal} appends each payload as a
 * {@code Frame} to the newest {@code JournalSegment}, and reuses the files of those that a checkpoint has released. At
 * the start {@code JournalReplay} replays the frames, and tells a torn end from damage by what later frames, the
 * {@code DurableMark} and the {@code LastAppend} say was durable.
 */
@NullMarked
package io.dotkv.engine.journal.wal;

import org.jspecify.annotations.NullMarked;
