package io.dotkv.client.admin.transfer;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Blocking;
import java.util.List;

/** Reads and writes many keys in one call, and the libraries of Lua functions. Immutable; any thread. */
public final class TransferAdmin {

    /** The most keys of a call. */
    public static final int MAX_KEYS = 256;

    private final AsyncTransferAdmin async;

    /** No part of the API. */
    public TransferAdmin(AsyncTransferAdmin async) {
        this.async = async;
    }

    /** The same operations, which return at once. */
    public AsyncTransferAdmin async() {
        return async;
    }

    /**
     * Replaces keys of up to 1,000 records each, whatever they hold.
     *
     * @return for the first keys, at least one, whether each was replaced. The others are to be sent again
     */
    public List<Boolean> replace(List<KeyPart> keys, Consistency level) {
        return Blocking.await(async.replace(keys, level));
    }

    /**
     * Reads the parts that follow these.
     *
     * @return those of the first keys, at least one. A key that does not hold the kind has no records
     */
    public List<KeyPart> readAfter(List<KeyPart> parts, Consistency level) {
        return Blocking.await(async.readAfter(parts, level));
    }

    /** The text of each library. */
    public List<Bytes> libraries() {
        return Blocking.await(async.libraries());
    }

    /** Stores a library in place of the one of its name. It needs the role admin, and a node with the Redis port. */
    public void loadLibrary(Bytes source) {
        Blocking.await(async.loadLibrary(source));
    }
}
