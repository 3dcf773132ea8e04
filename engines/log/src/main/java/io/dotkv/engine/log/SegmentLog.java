package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.storage.api.engine.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The segments and their index, as the writer sees them. The log grows at its newest segment and shrinks at its oldest,
 * so it is always a suffix of everything that was written, and a tombstone outlives each value that it hides. A batch
 * lies in one segment. One thread at a time.
 */
final class SegmentLog {
    /** Behind every key of a storage. */
    static final byte[] END_OF_KEYS = {-1, -1, -1, -1, -1, -1, -1, -1};

    final Segments segments;
    final LiveBytes live;
    final Engine index;
    final Disk disk;

    private final LogPorts ports;
    private final LogSettings settings;
    private SegmentWriter writer;

    /** Begins a segment behind those that were found, which are sealed and in the index. */
    SegmentLog(List<Segment> found, LiveBytes live, LogPorts ports, LogSettings settings) throws IOException {
        this.live = live;
        this.index = ports.index();
        this.disk = ports.disk();
        this.ports = ports;
        this.settings = settings;
        List<Segment> all = new ArrayList<>(found);
        this.writer = begin(all, ports, settings);
        this.segments = new Segments(all);
    }

    /** Adds a segment to the list and to the manifest. */
    private static SegmentWriter begin(List<Segment> all, LogPorts ports, LogSettings settings) throws IOException {
        if (all.size() + 1 >= Location.MAX_SEGMENTS) {
            throw new IOException("there are too many segments");
        }
        Segment segment = new Segment(ports.disk(), all.isEmpty() ? 1 : all.getLast().number + 1);
        all.add(segment);
        try {
            ports.disk().sync();
            new Manifest(all.getFirst().number, segment.number).write(ports.disk());
            return new SegmentWriter(segment, ports, settings);
        } catch (IOException e) {
            segment.file.close();
            throw e;
        }
    }

    /** Carries out a sorted batch; returns the size of the records whose keys it deleted. */
    long write(Engine.Batch batch, boolean sync) throws IOException {
        long bytes = writer.segment.bytes;
        if (bytes >= settings.segmentBytes()
                && bytes >= settings.segmentBytesIn(segments.present().bytes())) {
            roll();
        }
        BatchAppender appender = new BatchAppender(writer, segments.present(), index, live);
        try {
            batch.applyTo(appender);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        writer.commit(sync);
        index.write(appender.forIndex(), false);
        return appender.deletedBytes();
    }

    void sync() throws IOException {
        writer.sync();
    }

    /** Seals the newest segment and begins the next. */
    void roll() throws IOException {
        seal();
        begin();
    }

    /** Only {@link #begin} or {@link #close} may follow. */
    void seal() throws IOException {
        writer.seal();
        writer.close();
    }

    void begin() throws IOException {
        List<Segment> all = new ArrayList<>(segments.present().all);
        writer = begin(all, ports, settings);
        segments.replace(all);
    }

    /** Deletes the oldest segment, which is sealed and holds nothing live, once all that replaces it is durable. */
    void dropOldest() throws IOException {
        List<Segment> all = segments.present().all;
        long oldest = all.getFirst().number;
        sync();
        new Manifest(oldest + 1, all.getLast().number).write(disk);
        disk.delete(Segment.name(oldest));
        disk.delete(Segment.hintsName(oldest));
        segments.replace(all.subList(1, all.size()));
    }

    void close() {
        writer.close();
        index.close();
        segments.close();
    }
}
