package io.dotkv.client.admin.storage;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import java.util.Optional;

/** The storage of one node. Its calls block, and read or repair no other node. Immutable; any thread. */
public final class StorageAdmin {
    private final AsyncStorageAdmin async;

    /** No part of the API. */
    public StorageAdmin(AsyncStorageAdmin async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncStorageAdmin async() {
        return async;
    }

    /**
     * One page of the rows whose keys have a prefix, in byte order.
     *
     * @param pageSize the most rows, from 1 to 10,000
     * @param after the {@link Page#nextToken} of the page before; empty for the first
     */
    public Page<StoredRow> page(Bytes prefix, int pageSize, Optional<String> after) {
        return Blocking.await(async.page(prefix, pageSize, after));
    }
}
