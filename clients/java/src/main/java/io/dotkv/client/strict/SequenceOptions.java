package io.dotkv.client.strict;

import io.dotkv.client.internal.StrictRows;
import io.dotkv.proto.strict.v1.NextRequest;

/** How numbers are taken from a sequence. Immutable. */
public final class SequenceOptions {
    /** One number, above all that any client got before. */
    public static final SequenceOptions DEFAULT = new SequenceOptions(NextRequest.newBuilder());

    private final NextRequest request;

    private SequenceOptions(NextRequest.Builder request) {
        this.request = request.build();
    }

    /** Takes so many consecutive numbers, from 1 to 1,000,000. */
    public SequenceOptions withCount(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a count must be positive, not " + count);
        }
        return new SequenceOptions(request.toBuilder().setCount(count));
    }

    /**
     * Lets a node reserve so many numbers at once, up to 1,000,000, and answer from them without its peers. Numbers are
     * then unique, but not ordered across nodes.
     */
    public SequenceOptions withCache(int count) {
        return new SequenceOptions(request.toBuilder().setCache(count));
    }

    /** With a cache: the last number that the caller got, so that its own numbers keep increasing. */
    public SequenceOptions after(long last) {
        return new SequenceOptions(request.toBuilder().setAfter(last));
    }

    NextRequest request(String name) {
        return request.toBuilder().setNameBytes(StrictRows.name(name)).build();
    }
}
