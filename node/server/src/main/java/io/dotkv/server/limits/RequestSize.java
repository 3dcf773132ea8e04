package io.dotkv.server.limits;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Checks a request before it is parsed. A few compressed kilobytes can be millions of fields, and each becomes an
 * object.
 */
public final class RequestSize {
    /** Smaller requests are not examined. */
    public static final int SMALL_BYTES = 16 << 10;

    /** About what a parsed field takes on the heap. */
    public static final int FIELD_BYTES = 64;

    private static final int MAX_FIELDS = 500_000;
    private static final int MAX_DEPTH = 100;
    private static final int PIECE_BYTES = 64 << 10;

    /** An unknown field takes as much as so many known ones. */
    private static final int UNKNOWN_FIELD = 10;

    private final long maxTextBytes = IncomingRequests.maxTextBytes();
    private int fields;

    private RequestSize() {}

    /**
     * The same bytes, or RESOURCE_EXHAUSTED if they are more than {@code maxBytes} when unpacked, or have too many
     * fields or too long a text.
     */
    public static InputStream checked(InputStream request, Descriptor type, int maxBytes) {
        try {
            if (request instanceof KnownLength && request.markSupported()) {
                examine(request, type, maxBytes, false);
                return request;
            }
            Queue<ByteString> pieces = unpack(request, maxBytes);
            examine(ByteString.copyFrom(pieces).newInput(), type, maxBytes, true);
            // Each piece is garbage as soon as it is parsed.
            return new SequenceInputStream(Iterators.asEnumeration(
                    Iterators.transform(Iterables.consumingIterable(pieces).iterator(), ByteString::newInput)));
        } catch (IOException e) {
            throw Status.RESOURCE_EXHAUSTED.withDescription(e.getMessage()).asRuntimeException();
        }
    }

    private static void examine(InputStream bytes, Descriptor type, int maxBytes, boolean isUnpacked)
            throws IOException {
        int length = bytes.available();
        if (length > maxBytes) {
            throw new IOException("it has more than " + maxBytes + " bytes");
        }
        if (length > SMALL_BYTES) {
            RequestSize size = new RequestSize();
            bytes.mark(length);
            size.count(CodedInputStream.newInstance(bytes), type, 0);
            bytes.reset();
            IncomingRequests.expanded((long) size.fields * FIELD_BYTES + (isUnpacked ? length : 0));
        }
    }

    /** Stops after {@code maxBytes}. The bytes stay in pieces, because one array would be a further copy. */
    private static Queue<ByteString> unpack(InputStream request, int maxBytes) throws IOException {
        Queue<ByteString> pieces = new ArrayDeque<>();
        int length = 0;
        byte[] piece;
        do {
            piece = request.readNBytes(PIECE_BYTES);
            pieces.add(UnsafeByteOperations.unsafeWrap(piece));
            length += piece.length;
            IncomingRequests.unpacked(length);
        } while (piece.length == PIECE_BYTES && length <= maxBytes);
        return pieces;
    }

    private void count(CodedInputStream in, Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int form = WireFormat.getTagWireType(tag);
            fields += field == null ? UNKNOWN_FIELD : 1;
            if (fields > MAX_FIELDS || depth > MAX_DEPTH || form == WireFormat.WIRETYPE_START_GROUP) {
                throw new IOException("it has more than " + MAX_FIELDS + " fields, or is nested too deeply");
            }
            if (field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && form == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else {
                int before = in.getTotalBytesRead();
                var _ = in.skipField(tag);
                if (field != null
                        && field.getType() == FieldDescriptor.Type.STRING
                        && in.getTotalBytesRead() - before > maxTextBytes) {
                    throw new IOException("its field " + field.getName() + " has more than " + maxTextBytes + " bytes");
                }
            }
        }
    }
}
