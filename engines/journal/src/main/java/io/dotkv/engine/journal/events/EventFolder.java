package io.dotkv.engine.journal.events;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.storage.api.engine.DamagedDataException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of the event files: their names, the memory of their filters, and a mark that tells the next start of
 * damage. Files are made and deleted by one thread at a time.
 */
final class EventFolder {
    private static final Logger LOG = LoggerFactory.getLogger(EventFolder.class);
    private static final String SUFFIX = ".events";
    private static final String DAMAGE_MARK = "unreadable";

    private final Disk disk;
    private final boolean isDurable;
    private final AtomicLong freeFilterBytes;
    private final AtomicBoolean isDamaged;
    private long nextNumber;

    /** @param isDurable whether files are synced when they are written */
    EventFolder(Disk disk, boolean isDurable, long filterBytes) throws IOException {
        this.disk = disk;
        this.isDurable = isDurable;
        this.freeFilterBytes = new AtomicLong(filterBytes);
        this.isDamaged = new AtomicBoolean(disk.list().contains(DAMAGE_MARK));
        this.nextNumber = numbers().stream().mapToLong(Long::longValue).max().orElse(0) + 1;
    }

    boolean isDurable() {
        return isDurable;
    }

    long freeBytes() {
        return disk.freeBytes();
    }

    /** Of the files that are there. */
    List<Long> numbers() throws IOException {
        return disk.list().stream()
                .filter(name -> name.matches("\\d{1,18}\\" + SUFFIX))
                .map(name -> Long.parseLong(name.substring(0, name.length() - SUFFIX.length())))
                .toList();
    }

    private static String nameOf(long number) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, 10 - digits.length())) + digits + SUFFIX;
    }

    long nextNumber() {
        return nextNumber;
    }

    /** Numbers below this one have been used. */
    void continueAt(long number) {
        nextNumber = Math.max(nextNumber, number);
    }

    RunFile create() throws IOException {
        return open(nextNumber++);
    }

    RunFile open(long number) throws IOException {
        return new RunFile(this, number, disk.open(nameOf(number)));
    }

    void delete(long number) throws IOException {
        disk.delete(nameOf(number));
    }

    /** Makes the names of new files durable. */
    void syncIfDurable() throws IOException {
        if (isDurable) {
            disk.sync();
        }
    }

    void syncAll() throws IOException {
        for (long number : numbers()) {
            try (DiskFile file = disk.open(nameOf(number))) {
                file.sync();
            }
        }
        disk.sync();
    }

    /** Takes memory from the share of the filters, unless that is used up. Any thread gives it back. */
    boolean takeFilterBytes(long bytes) {
        return freeFilterBytes.getAndUpdate(free -> free >= bytes ? free - bytes : free) >= bytes;
    }

    void returnFilterBytes(long bytes) {
        freeFilterBytes.addAndGet(bytes);
    }

    boolean isDamaged() {
        return isDamaged.get();
    }

    /** Sets the mark; returns the damage. Any thread. */
    DamagedDataException noted(DamagedDataException damage) {
        if (!isDamaged.getAndSet(true)) {
            LOG.error(
                    "Some event files are corrupt: {}. Readable data is still served. The next start of the node "
                            + "removes what is unreadable and fetches missing data from other nodes.",
                    damage.getMessage());
            try (DiskFile mark = disk.open(DAMAGE_MARK)) {
                mark.sync();
                disk.sync();
            } catch (IOException e) {
                LOG.error("{} cannot be written, so the next start may not know about the corruption.", disk, e);
            }
        }
        return damage;
    }

    void clearDamage() throws IOException {
        if (isDamaged.getAndSet(false)) {
            disk.delete(DAMAGE_MARK);
            disk.sync();
        }
    }

    @Override
    public String toString() {
        return disk.toString();
    }
}
