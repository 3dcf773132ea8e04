package io.dotkv.client.keys;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Messages;
import io.dotkv.proto.replication.v1.ScanRequest;

/**
 * Which keys a scan returns, and in which pages. Keys are ordered by their bytes, so a prefix or bound is bytes, or
 * text that stands for its UTF-8. An empty one is none. Immutable.
 *
 * <pre>{@code Scan.prefix("day:").from("day:2").reversed()}</pre>
 */
public final class Scan {
    private static final Scan ALL =
            new Scan(ScanRequest.newBuilder().setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES), true);

    final ScanRequest template;

    final boolean readsLargeCollections;

    private Scan(ScanRequest.Builder template, boolean readsLargeCollections) {
        this.template = template.build();
        this.readsLargeCollections = readsLargeCollections;
    }

    private Scan with(ScanRequest.Builder changed) {
        return new Scan(changed, readsLargeCollections);
    }

    /** All keys of the cluster. */
    public static Scan all() {
        return ALL;
    }

    /** The keys that begin with this text. */
    public static Scan prefix(String prefix) {
        return prefix(Bytes.of(prefix));
    }

    /** The keys that begin with these bytes. */
    public static Scan prefix(Bytes prefix) {
        return prefix.isEmpty() ? ALL : ALL.with(ALL.template.toBuilder().setRawPrefix(Messages.of(prefix)));
    }

    /** Only this key and larger ones, in either direction. */
    public Scan from(String lowest) {
        return from(Bytes.of(lowest));
    }

    /** Only this key and larger ones, in either direction. */
    public Scan from(Bytes lowest) {
        return with(template.toBuilder().setRawStart(Messages.of(lowest)));
    }

    /** Only keys below this one, in either direction. */
    public Scan to(String end) {
        return to(Bytes.of(end));
    }

    /** Only keys below this one, in either direction. */
    public Scan to(Bytes end) {
        return with(template.toBuilder().setRawEnd(Messages.of(end)));
    }

    /** The same keys in the opposite order. */
    public Scan reversed() {
        return with(template.toBuilder().setReverse(!template.getReverse()));
    }

    /** At most so many keys in a page, from 1 to 10,000. Default: 1,000. */
    public Scan withPageSize(int keys) {
        return with(template.toBuilder().setPageSize(positive(keys)));
    }

    /**
     * At most so many bytes in a page. A key with more has some values {@linkplain Siblings#leftOut left out}. Default,
     * and the most: 64 MiB. Nodes end a page at about 1 MiB anyway, unless one key is larger.
     */
    public Scan withMaxPageBytes(int bytes) {
        return with(template.toBuilder().setMaxAnswerBytes(positive(bytes)));
    }

    /**
     * Contents only {@linkplain io.dotkv.client.data.Content#large name} large collections, and strings of more than 16
     * MiB. Default: these are read, and such a string or a collection of more than 10,000 elements fails the scan.
     */
    public Scan withoutLargeCollections() {
        return new Scan(template.toBuilder(), false);
    }

    /** Continues after the page that had this {@link Page#nextToken}. Prefix, bounds and order must be the same. */
    public Scan after(String token) {
        return with(template.toBuilder().setPageToken(token));
    }

    private static int positive(int size) {
        if (size < 1) {
            throw new IllegalArgumentException("the size of a page must be positive, not " + size);
        }
        return size;
    }
}
