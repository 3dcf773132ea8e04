package io.dotkv.security;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the audit log, as JSON lines. It is rotated at 16 MB, and four older files are kept. A thread of its own
 * writes it. A line that finds the queue full is dropped, and the next one tells how many were.
 *
 * <p>Threading: any thread; nothing blocks.
 */
final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int OLDER_FILES = 4;
    private static final int QUEUED = 10_000;
    private static final int SHOWN_BYTES = 256;
    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    private final Path path;
    private final long fileBytes;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED),
            Thread.ofPlatform().daemon().name("dotkv-audit").factory(),
            (_, _) -> drop());
    private long reported;
    private boolean isFailing;

    AuditLog(Path path) throws IOException {
        this(path, 16_000_000);
    }

    AuditLog(Path path, long fileBytes) throws IOException {
        this.path = path;
        this.fileBytes = fileBytes;
        try {
            append(missingLineEnd());
        } catch (IOException e) {
            throw new IOException("the audit log " + path + " cannot be written", e);
        }
    }

    /** The beginning of a key, in ASCII. */
    static String text(ByteString key) {
        return key.size() > SHOWN_BYTES ? text(key.substring(0, SHOWN_BYTES)) + "..." : TextFormat.escapeBytes(key);
    }

    void write(Map<String, Object> fields) {
        writer.execute(() -> {
            long lost = dropped.get() - reported;
            if (lost > 0) {
                fields.put("dropped", lost);
            }
            try {
                append((isFailing ? missingLineEnd() : "") + JSON.toJson(fields) + "\n");
                reported += lost;
                isFailing = false;
            } catch (IOException e) {
                drop();
                if (!isFailing) {
                    LOG.error("The audit log loses lines: {}", e.toString());
                }
                isFailing = true;
            }
        });
    }

    /** A full disk or a crash can leave a part of a line, which must not damage the next one. */
    private String missingLineEnd() throws IOException {
        long length = path.toFile().length();
        if (length == 0 || length >= fileBytes) {
            return "";
        }
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(length - 1);
            return in.read() == '\n' ? "" : "\n";
        }
    }

    /** Opens the file for each line, so that other programs may move or delete it. */
    private void append(String line) throws IOException {
        if (path.toFile().length() >= fileBytes) {
            for (int age = OLDER_FILES; age > 0; age--) {
                Path newer = age == 1 ? path : Path.of(path + "." + (age - 1));
                if (Files.exists(newer)) {
                    Files.move(newer, Path.of(path + "." + age), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        Files.writeString(path, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Counts a line that is not written. */
    void drop() {
        dropped.incrementAndGet();
    }

    long dropped() {
        return dropped.get();
    }

    @Override
    public void close() {
        var _ = MoreExecutors.shutdownAndAwaitTermination(writer, Duration.ofSeconds(4));
    }
}
