package io.dotkv.replication.collection.grpc;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.ScanRequest;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.grpc.codec.FailureException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Where a scan of a collection stands.
 *
 * <pre>
 * token  URL-safe base64 of: 4 bytes CRC-32C of the rest, 8 bytes scan, 8 bytes left, the cursor
 * </pre>
 *
 * <p>A token is not sealed. It tells nothing that its page has not, and a forged one reads only what a scan may read.
 *
 * @param scan a hash of all that its requests must have in common
 * @param left how many elements its limit still allows, at least 1
 * @param cursor of the verb {@code .page}
 */
record ScanPosition(long scan, long left, Bytes cursor) {

    private static final int HEAD_BYTES = Integer.BYTES + 2 * Long.BYTES;
    private static final int MAX_TOKEN_CHARS = 64 << 10;

    /** Where the page of this request begins. */
    static ScanPosition of(Key key, ScanRequest request) throws FailureException {
        long scan = hashOf(key, request);
        if (request.getPageToken().isEmpty()) {
            return new ScanPosition(scan, request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit(), Bytes.EMPTY);
        }
        ScanPosition position = parse(request.getPageToken())
                .orElseThrow(() -> refusal(Failure.Reason.MALFORMED_TOKEN, "was cut or altered, or never was one"));
        if (position.scan != scan) {
            throw refusal(Failure.Reason.MISPLACED_TOKEN, "belongs to a scan with another key, kind or range");
        }
        return position;
    }

    /** The token after a page with so many elements; empty if it is the last. */
    String tokenAfter(int elements, Bytes next) {
        if (next.isEmpty() || elements >= left) {
            return "";
        }
        ByteBuffer token = ByteBuffer.allocate(HEAD_BYTES + next.length());
        token.putInt(0).putLong(scan).putLong(left - elements).put(next.array());
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(token.putInt(0, checksum(token.array())).array());
    }

    private static Optional<ScanPosition> parse(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text.length() > MAX_TOKEN_CHARS ? "" : text);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        ByteBuffer token = ByteBuffer.wrap(bytes);
        if (bytes.length <= HEAD_BYTES || token.getInt() != checksum(bytes)) {
            return Optional.empty();
        }
        Bytes cursor = Bytes.wrap(Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length));
        return Optional.of(new ScanPosition(token.getLong(), token.getLong(), cursor))
                .filter(read -> read.left > 0);
    }

    private static int checksum(byte[] token) {
        return Hashing.crc32c()
                .hashBytes(token, Integer.BYTES, token.length - Integer.BYTES)
                .asInt();
    }

    private static long hashOf(Key key, ScanRequest request) {
        return Hashing.murmur3_128()
                .newHasher()
                .putInt(request.getKindValue())
                .putInt(request.getLowerBoundCase().getNumber())
                .putDouble(request.getMinScore() + request.getAboveScore())
                .putInt(request.getUpperBoundCase().getNumber())
                .putDouble(request.getMaxScore() + request.getBelowScore())
                .putBoolean(request.getReverse())
                .putLong(request.getOffset())
                .putLong(request.getLimit())
                .putUnencodedChars(
                        request.getKind() == Kind.STREAM ? request.getMinId() + " " + request.getMaxId() : "")
                .putBytes(key.bytes().array())
                .hash()
                .asLong();
    }

    private static FailureException refusal(Failure.Reason reason, String why) {
        return new FailureException(new Failure(
                reason,
                "The scan was refused: its page_token " + why + ". Pass next_page_token unchanged, or begin again."));
    }
}
