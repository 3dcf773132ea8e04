package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Opens the log of a folder: recovers its segments, fills the index from their hint files, and deals with damage. */
final class LogLoader {

    private final LogPorts ports;
    private final LogSettings settings;
    private final Executor indexer;
    private final Disk disk;
    private final List<Segment> segments = new ArrayList<>();
    private final List<HintFile> hints = new ArrayList<>();
    private final LiveBytes live = new LiveBytes();

    /** Segments that are shorter than their hint files say, or missing. */
    private final List<Segment> cut = new ArrayList<>();

    /** Names of segments whose changes are not known. */
    private final List<String> unknown = new ArrayList<>();

    private LogLoader(LogPorts ports, LogSettings settings, Executor indexer) {
        this.indexer = indexer;
        this.ports = ports;
        this.settings = settings;
        this.disk = ports.disk();
    }

    static SegmentLog open(LogPorts ports, LogSettings settings, Executor indexer, DamageFlag damage)
            throws IOException {
        SegmentLog log = new LogLoader(ports, settings, indexer).tryToOpen(damage);
        if (log == null) {
            log = new LogLoader(ports, settings, indexer).tryToOpen(damage);
        }
        if (log == null) {
            throw new IOException("the disk does not return what was written to it");
        }
        return log;
    }

    /** Null when the log had to be abandoned; the folder has a new one then. */
    private @Nullable SegmentLog tryToOpen(DamageFlag damage) throws IOException {
        SegmentLog log = null;
        boolean isOpen = false;
        try {
            Manifest manifest = readManifest();
            for (long number = manifest.first(); number <= manifest.last(); number++) {
                openSegment(number, number == manifest.last());
            }
            if (!unknown.isEmpty()) {
                String why = "What " + unknown + " in " + disk + " held is unknown";
                LogRebuild.abandon(new LiveKeys(hints), manifest, why, ports, settings);
                return null;
            }
            new IndexLoader(hints, ports.index(), indexer).run(this::countAsLive);
            log = new SegmentLog(segments, live, ports, settings);
            LogRebuild.check(log, damage.isSet() ? segments : cut, ports.copies());
            damage.clear();
            isOpen = true;
            return log;
        } finally {
            hints.forEach(HintFile::close);
            if (log == null) {
                segments.forEach(segment -> segment.file.close());
            } else if (!isOpen) {
                log.close();
            }
        }
    }

    private Manifest readManifest() throws IOException {
        Manifest manifest = Manifest.read(disk);
        manifest.deleteOthers(disk);
        if (manifest.last() > 0 && !disk.list().contains(Segment.name(manifest.last()))) {
            // Opening makes a missing file, and an empty segment shows as lost only when it is not the newest.
            manifest = new Manifest(manifest.first(), manifest.last() + 1);
            disk.open(Segment.name(manifest.last())).close();
            disk.sync();
            manifest.write(disk);
        }
        return manifest;
    }

    private void openSegment(long number, boolean isNewest) throws IOException {
        Segment segment = new Segment(disk, number);
        segments.add(segment);
        HintFile file = HintFile.open(disk, segment);
        if (file == null && SegmentRecovery.run(segment, isNewest, ports, settings)) {
            file = HintFile.open(disk, segment);
        }
        if (file == null) {
            unknown.add(Segment.name(number));
            return;
        }
        hints.add(file);
        if (segment.file.size() < segment.bytes) {
            cut.add(segment);
        }
    }

    private void countAsLive(SegmentRecord hint) {
        Location location = hint.location();
        live.add(segments.get((int) (location.segment() - segments.getFirst().number)), hint.key(), location.length());
    }
}
