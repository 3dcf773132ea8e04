package io.dotkv.replication.route;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.ShortToken;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Failure.Reason;
import io.dotkv.replication.api.PageToken;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.feed.FeedPosition;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Converts contexts and scan positions to text for clients and back. It refuses text that this cluster did not create.
 *
 * <pre>
 * token    URL-safe base64 without padding of: byte kind, 8 bytes of the cluster's id, body,
 *          16 bytes of HMAC-SHA256 of all bytes before
 * context  kind 0x11, body: varint partition, dot set
 *          kind 0x14 if the dot set is long, body: varint partition, {@link BootRanges}
 *          kinds 0x15 and 0x16, the only ones written: as above, with varint the newest time that the client has
 *          read, after the partition. If the key has a data type, the dot set of the values that the client was
 *          shown follows
 * page     kind 0x12, body: 8 bytes hash of the scan's prefix, bounds and direction, bytes the last key seen
 * feed     kind 0x13, body: 8 bytes hash of the filter, bytes the positions, then any {@link FeedToken#generation}
 * </pre>
 *
 * <p>A context that a client could make up might name writes that are still to come, and the store would drop such
 * writes as overwritten. Therefore contexts are authenticated with the cluster's secret, and bound to their partition,
 * whose dots they name. A context is not bound to the key that was read: a context covers what a replica had of the
 * whole partition.
 *
 * <p>Immutable; any thread. The message authentication code is kept per thread, so that its key schedule is made once.
 */
public final class TokenCodec {
    /** The longest token that is accepted. It has room for the events of some 2,000 boots. */
    static final int MAX_CHARACTERS = 16 * 1024;

    private static final int CONTEXT = 0x11;
    private static final int PAGE = 0x12;
    private static final int FEED = 0x13;
    private static final int RANGED_CONTEXT = 0x14;
    private static final int TIMED_CONTEXT = 0x15;
    private static final int TIMED_RANGED_CONTEXT = 0x16;

    /**
     * Up to this length a context lists its dots; a longer one uses {@link BootRanges}. The limit leaves room for a key
     * in the same line of an HTTP request.
     */
    private static final int MAX_LISTED_CHARACTERS = 12 * 1024;

    private static final int MAX_FEED_CHARACTERS = 8 << 20;
    private static final int CLUSTER_BYTES = 8;
    private static final int MAC_BYTES = 16;
    private static final Base64.Encoder TO_TEXT = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder FROM_TEXT = Base64.getUrlDecoder();

    private final byte[] cluster;
    private final ThreadLocal<Mac> macs;

    public TokenCodec(String clusterId, Bytes clusterKey) {
        cluster = Arrays.copyOf(HexFormat.of().parseHex(clusterId), CLUSTER_BYTES);
        SecretKeySpec key = new SecretKeySpec(clusterKey.array(), "HmacSHA256");
        macs = ThreadLocal.withInitial(() -> newMac(key));
    }

    public static final class RefusedException extends Exception {
        private final Reason reason;

        RefusedException(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        public Failure failure(String what) {
            return new Failure(reason, what + " was refused and nothing was done: " + getMessage());
        }
    }

    /** The token for the context of a key with these leaves. The client is shown the leaves that the context covers. */
    public ContextToken context(PartitionId partition, DotSet context, List<Leaf> leaves) {
        DotSet shown = PlainLeaves.haveTypeBeside(leaves) ? Row.dotsOf(leaves).intersect(context) : null;
        return context(partition, context, Leaf.newestTime(leaves), shown);
    }

    /** @param newest the newest time among the values that the client is shown */
    public ContextToken context(PartitionId partition, DotSet context, HybridTime newest) {
        return context(partition, context, newest, null);
    }

    private ContextToken context(PartitionId partition, DotSet context, HybridTime newest, @Nullable DotSet shown) {
        ByteWriter writer = begin(TIMED_CONTEXT, 56);
        writeHead(writer, partition, newest);
        Encoding.writeDotSet(writer, context);
        String listed = finishContext(writer, shown);
        if (listed.length() <= MAX_LISTED_CHARACTERS) {
            return new ContextToken(listed);
        }
        ByteWriter ranged = begin(TIMED_RANGED_CONTEXT, 256);
        writeHead(ranged, partition, newest);
        BootRanges.write(ranged, context);
        return new ContextToken(finishContext(ranged, shown));
    }

    private String finishContext(ByteWriter context, @Nullable DotSet shown) {
        if (shown != null) {
            Encoding.writeDotSet(context, shown);
        }
        return finish(context);
    }

    /** Whether a context would be refused for its length. */
    public static boolean isTooLong(ContextToken context) {
        return context.text().length() > MAX_CHARACTERS;
    }

    private void writeHead(ByteWriter writer, PartitionId partition, HybridTime newest) {
        writer.writeVarint(partition.number());
        writer.writeVarint(newest.packed());
    }

    /**
     * A mutation as replicas take it, with the dots of its context.
     *
     * @param readTime the newest time that the client had read, if the mutation's context has that time
     * @param shown the dots of the values that the client was shown, if the key also had a data type when it was read
     */
    public record Decoded(Mutation<DotSet> mutation, Optional<HybridTime> readTime, Optional<DotSet> shown) {
        /**
         * The mutation to send to a replica that has seen the dots {@code known} of the key.
         *
         * <p>If the key also had a data type, such as a counter, when it was read, the context covers leaves of that
         * type as well as plain values. A put or delete must replace only the plain values. The replica spares the
         * leaves of the data type that it has, but cannot tell what a dot that it has never seen belongs to. If that
         * dot is a counter's share, the write would remove the share at other replicas. So the context is limited to
         * the known dots and those of the values that the client was shown.
         */
        public Mutation<DotSet> within(DotSet known) {
            if (shown.isEmpty() || !(mutation instanceof Mutation.Replace<DotSet> replace)) {
                return mutation;
            }
            Optional<DotSet> safe =
                    replace.context().map(given -> given.intersect(known).union(shown.get()));
            return new Mutation.Replace<>(replace.payload(), safe, replace.expiresMillis(), replace.expected());
        }
    }

    private record Context(DotSet dots, Optional<HybridTime> time, Optional<DotSet> shown) {}

    public Decoded decode(Mutation<ContextToken> mutation, PartitionId partition) throws RefusedException {
        return switch (mutation) {
            case Mutation.Typed<ContextToken>(Update update) ->
                new Decoded(new Mutation.Typed<>(update), Optional.empty(), Optional.empty());
            case Mutation.Replace<ContextToken> replace -> {
                Optional<Context> context = replace.context().isPresent()
                        ? Optional.of(open(replace.context().get(), partition))
                        : Optional.empty();
                yield new Decoded(
                        new Mutation.Replace<>(
                                replace.payload(),
                                context.map(Context::dots),
                                replace.expiresMillis(),
                                replace.expected()),
                        context.flatMap(Context::time),
                        context.flatMap(Context::shown));
            }
        };
    }

    /** The dots of a context made for this partition of this cluster. */
    public DotSet context(ContextToken token, PartitionId partition) throws RefusedException {
        return open(token, partition).dots;
    }

    private Context open(ContextToken token, PartitionId partition) throws RefusedException {
        byte[] bytes = bytesOf(token.text(), "context", MAX_CHARACTERS);
        int kind = bytes.length == 0 ? 0 : bytes[0];
        boolean isRanged = kind == RANGED_CONTEXT || kind == TIMED_RANGED_CONTEXT;
        boolean isTimed = kind == TIMED_CONTEXT || kind == TIMED_RANGED_CONTEXT;
        ByteReader reader = open(bytes, isRanged || isTimed ? kind : CONTEXT, "context");
        try {
            if (reader.readVarint() != partition.number()) {
                throw new RefusedException(
                        Reason.MISPLACED_TOKEN,
                        "the context belongs to another key. Use a context from an earlier response for "
                                + "this key.");
            }
            Optional<HybridTime> time = isTimed ? Optional.of(new HybridTime(reader.readVarint())) : Optional.empty();
            DotSet dots = isRanged ? BootRanges.read(reader) : Encoding.readDotSet(reader);
            Optional<DotSet> shown =
                    isTimed && reader.remaining() > 0 ? Optional.of(Encoding.readDotSet(reader)) : Optional.empty();
            reader.expectEnd();
            return new Context(dots, time, shown);
        } catch (MalformedException e) {
            throw malformed("context");
        }
    }

    public PageToken page(Bytes prefix, ScanRange range, Key last) {
        ByteWriter writer = begin(PAGE, 32 + last.bytes().length());
        writer.writeLong(hash(prefix, range));
        writer.writeBytes(last.bytes());
        return new PageToken(finish(writer));
    }

    /** The key after which a scan of this prefix and range goes on. */
    public Bytes page(PageToken token, Bytes prefix, ScanRange range) throws RefusedException {
        ByteReader reader = open(token.text(), PAGE, "page token");
        try {
            if (reader.readLong() != hash(prefix, range)) {
                throw new RefusedException(
                        Reason.MISPLACED_TOKEN,
                        "the page token belongs to a scan of another prefix, range or direction. Continue with "
                                + "those of that scan.");
            }
            Bytes after = reader.readBytes();
            reader.expectEnd();
            return after;
        } catch (MalformedException e) {
            throw malformed("page token");
        }
    }

    /**
     * The content of a watch's token.
     *
     * @param generation orders the tokens of a consumer group, so that committing an older token does not undo a newer
     *     one. Empty unless the token was given to a member of such a group
     */
    public record FeedToken(SortedMap<PartitionId, FeedPosition> positions, Bytes generation) {}

    /** @param filter a hash of what is watched */
    public String feed(long filter, FeedToken token) {
        ByteWriter writer = begin(FEED, 32 * token.positions.size());
        writer.writeLong(filter);
        writer.writeBytes(FeedPosition.encode(token.positions));
        writer.writeRaw(token.generation.array());
        return finish(writer);
    }

    /** The positions at which a watch with this filter continues. The token may also be a {@link ShortToken}. */
    public FeedToken feed(String token, long filter) throws RefusedException {
        ByteReader reader = open(ShortToken.expand(token), FEED, "token");
        try {
            if (reader.readLong() != filter) {
                throw new RefusedException(
                        Reason.MISPLACED_TOKEN, "the token belongs to a watch of other keys, or of another mode.");
            }
            return new FeedToken(
                    FeedPosition.decode(reader.readBytes()), Bytes.wrap(reader.readRaw(reader.remaining())));
        } catch (MalformedException e) {
            throw malformed("token");
        }
    }

    private ByteWriter begin(int kind, int expectedBytes) {
        ByteWriter writer = new ByteWriter(expectedBytes + 1 + CLUSTER_BYTES + MAC_BYTES);
        writer.writeByte(kind);
        writer.writeRaw(cluster);
        return writer;
    }

    private String finish(ByteWriter writer) {
        byte[] content = writer.toByteArray();
        byte[] mac = macs.get().doFinal(content);
        byte[] token = Arrays.copyOf(content, content.length + MAC_BYTES);
        System.arraycopy(mac, 0, token, content.length, MAC_BYTES);
        return TO_TEXT.encodeToString(token);
    }

    private ByteReader open(String text, int kind, String name) throws RefusedException {
        return open(bytesOf(text, name, kind == FEED ? MAX_FEED_CHARACTERS : MAX_CHARACTERS), kind, name);
    }

    private ByteReader open(byte[] token, int kind, String name) throws RefusedException {
        int end = token.length - MAC_BYTES;
        if (end < 1 + CLUSTER_BYTES || token[0] != kind) {
            throw malformed(name);
        }
        if (!Arrays.equals(token, 1, 1 + CLUSTER_BYTES, cluster, 0, CLUSTER_BYTES)) {
            throw new RefusedException(
                    Reason.FOREIGN_TOKEN,
                    "the " + name + " was made by another cluster. Read the key here to get one of this cluster.");
        }
        Mac mac = macs.get();
        mac.update(token, 0, end);
        if (!MessageDigest.isEqual(
                Arrays.copyOf(mac.doFinal(), MAC_BYTES), Arrays.copyOfRange(token, end, token.length))) {
            throw malformed(name);
        }
        return new ByteReader(Arrays.copyOfRange(token, 1 + CLUSTER_BYTES, end));
    }

    /** Exactly one text stands for a sequence of bytes: padding and stray bits at the end are refused. */
    private static byte[] bytesOf(String text, String name, int limit) throws RefusedException {
        if (text.length() > limit) {
            throw new RefusedException(
                    Reason.MALFORMED_TOKEN,
                    "the " + name + " has " + text.length() + " characters, which is over the limit of " + limit
                            + ". Pass it exactly as it was returned.");
        }
        try {
            byte[] bytes = FROM_TEXT.decode(text.getBytes(StandardCharsets.ISO_8859_1));
            if (TO_TEXT.encodeToString(bytes).equals(text)) {
                return bytes;
            }
        } catch (IllegalArgumentException notBase64) {
            throw malformed(name);
        }
        throw malformed(name);
    }

    private static RefusedException malformed(String name) {
        return new RefusedException(
                Reason.MALFORMED_TOKEN,
                "the " + name + " is truncated, altered, or invalid. Pass it exactly as it was returned.");
    }

    private static long hash(Bytes prefix, ScanRange range) {
        ByteWriter writer = new ByteWriter(64);
        writer.writeBytes(prefix);
        writer.writeBytes(range.start());
        writer.writeBytes(range.end());
        writer.writeByte(range.isReverse() ? 1 : 0);
        return Hashing.murmur3_128().hashBytes(writer.toByteArray()).asLong();
    }

    private static Mac newMac(SecretKeySpec key) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no " + key.getAlgorithm(), e);
        }
    }
}
