/**
 * The log engine, in the order in which data flows. {@link io.dotkv.engine.log.LogProvider} opens a
 * {@link io.dotkv.engine.log.LogEngine}. Its {@code LogWriter} hands each batch to the {@code SegmentLog}: a
 * {@code BatchAppender} appends {@code SegmentRecord}s to the newest {@code Segment}, and the index gets their
 * {@code Location}s. A sealed segment has a {@code HintFile}. The {@code Merger} moves what is live out of the oldest
 * segment and deletes it; {@code Segments} keeps it open for snapshots and cursors.
 *
 * <p>At a start the {@code LogLoader} reads the {@code Manifest}, has {@code SegmentRecovery} make missing hint files,
 * and fills the index from {@code LiveKeys}. {@code LogRebuild} leaves out damaged partitions.
 */
@NullMarked
package io.dotkv.engine.log;

import org.jspecify.annotations.NullMarked;
