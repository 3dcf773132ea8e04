package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.Bytes;

/** The keys of the rows in which nodes keep strict keys, sequences, leases and locks. Calls are routed by them. */
public final class StrictRows {
    /** What the keys of all internal rows begin with. */
    public static final ByteString RESERVED = ByteString.copyFrom(new byte[] {(byte) 0xff, 0, 'd', 'k', 'v', 0});

    private StrictRows() {}

    /** The group of a key is its first tag with the braces, or the whole key if it has no tag or an empty one. */
    public static ByteString ofKey(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open);
        return row("sk", close > open + 1 ? key.substring(open, close + 1) : key);
    }

    public static ByteString ofSequence(String name) {
        return row("sn", name);
    }

    public static ByteString ofLease(String id) {
        return row("se", id);
    }

    public static ByteString ofLock(String name) {
        return row("sl", name);
    }

    private static ByteString row(String space, String name) {
        return RESERVED.concat(ByteString.copyFromUtf8(space + name));
    }

    /** A name for a message, which would silently replace half of a surrogate pair and so name another key. */
    public static ByteString name(String name) {
        return Messages.of(Bytes.of(name));
    }
}
