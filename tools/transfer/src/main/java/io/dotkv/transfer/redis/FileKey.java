package io.dotkv.transfer.redis;

import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.commands.Doubles;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.RecordCodec;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key of a file. The thread that reads the file adds its elements. A key of one page goes to the importer whole. For
 * a larger one a worker takes the pages while they are read, so at most three are in memory.
 */
final class FileKey implements SourceKey {

    private static final int PAGE_ELEMENTS = 1_000;
    private static final int PAGE_BYTES = 512 << 10;

    /** The API takes no instant after the year 9999. */
    private static final long LAST_MILLIS = 253_402_300_799_999L;

    private final Importer importer;
    private final Bytes name;
    private final Kind kind;
    private final long expiresMillis;

    /** These belong to the reading thread. */
    private List<SourceItem> page = new ArrayList<>();

    private long pageBytes;
    private boolean isBegun;
    private boolean hasLargePage;

    /** These are guarded by the object. */
    private @Nullable List<SourceItem> offered;

    private @Nullable NotImported failure;
    private boolean isAtEnd;
    private boolean isClosed;

    FileKey(Importer importer, Bytes name, Kind kind, long expiresMillis) {
        this.importer = importer;
        this.name = name;
        this.kind = kind;
        this.expiresMillis = expiresMillis;
    }

    /** Gives the elements of a key. */
    interface Elements {
        /** @return why the key cannot be taken, if that is so */
        Optional<NotImported> passTo(Consumer<Element> elements) throws IOException;
    }

    /** Reads the key to its end. If that fails, what was written of it is deleted. */
    void read(Elements elements) throws IOException {
        Optional<NotImported> flaw =
                Optional.of(new NotImported(NotImported.Why.UNREADABLE, "the file was not read to the end of the key"));
        try {
            flaw = elements.passTo(this::add);
        } finally {
            flaw.ifPresentOrElse(this::fail, this::finish);
        }
    }

    private void add(Element element) {
        if (kind == Kind.HASH
                && element.expiresMillis() != 0
                && element.expiresMillis() <= System.currentTimeMillis()) {
            return;
        }
        if (page.size() == PAGE_ELEMENTS || pageBytes > PAGE_BYTES) {
            handOver();
        }
        page.add(itemOf(element));
        hasLargePage |= kind == Kind.STRING && isBegun;
        pageBytes += element.sizeBytes();
    }

    private SourceItem itemOf(Element element) {
        StoredRecord record = RecordCodec.of(element);
        return switch (kind) {
            case STRING -> new SourceItem(record.value(), record.name());
            case LIST -> new SourceItem(record.value(), Bytes.EMPTY);
            case SORTED_SET -> new SourceItem(record.name(), Bytes.of(Doubles.format(element.score())));
            case SET, HASH, STREAM -> SourceItem.of(record);
        };
    }

    private void finish() {
        if (!isBegun && pageBytes <= PAGE_BYTES) {
            end(null);
            importer.addWhole(this, page);
        } else {
            handOver();
            end(null);
        }
    }

    private void fail(NotImported why) {
        if (!isBegun) {
            importer.skip(name, why);
        }
        end(why);
    }

    private void handOver() {
        if (!isBegun) {
            isBegun = true;
            try {
                importer.begin(name, () -> Optional.of(this), this::close);
            } catch (InterruptedException _) {
                throw SourceException.interrupted();
            }
        }
        hasLargePage |= pageBytes > 2 * PAGE_BYTES;
        synchronized (this) {
            offered = page;
            notifyAll();
            awaitUntil(() -> offered == null || isClosed);
        }
        page = new ArrayList<>();
        pageBytes = 0;
    }

    /** Large values are written one at a time, so that the memory of the command suffices. */
    private synchronized void end(@Nullable NotImported why) {
        failure = why;
        isAtEnd = true;
        notifyAll();
        awaitUntil(() -> !hasLargePage || isClosed);
    }

    @Override
    public synchronized List<SourceItem> next() {
        awaitUntil(() -> offered != null || isAtEnd);
        if (failure != null) {
            throw failure;
        }
        List<SourceItem> taken = Objects.requireNonNullElse(offered, List.of());
        offered = null;
        notifyAll();
        return taken;
    }

    private synchronized void awaitUntil(BooleanSupplier isSo) {
        try {
            while (!isSo.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException _) {
            throw SourceException.interrupted();
        }
    }

    @Override
    public Bytes name() {
        return name;
    }

    @Override
    public StoredKind kind() {
        return StoredKind.valueOf(kind.name());
    }

    @Override
    public Optional<Instant> expiresAt() {
        return expiresMillis == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(Math.min(expiresMillis, LAST_MILLIS)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
