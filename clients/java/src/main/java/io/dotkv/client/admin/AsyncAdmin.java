package io.dotkv.client.admin;

import io.dotkv.client.admin.backup.AsyncBackupAdmin;
import io.dotkv.client.admin.cluster.AsyncClusterAdmin;
import io.dotkv.client.admin.node.AsyncNodeAdmin;
import io.dotkv.client.admin.security.AsyncSecurityAdmin;
import io.dotkv.client.admin.storage.AsyncStorageAdmin;
import io.dotkv.client.admin.transfer.AsyncTransferAdmin;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.Caller;

/** {@link Admin} with operations that return at once. Threading: any thread. */
public final class AsyncAdmin {
    private final Caller caller;

    /** No part of the API. */
    public AsyncAdmin(Caller caller) {
        this.caller = caller;
    }

    /** See {@link Admin#cluster}. */
    public AsyncClusterAdmin cluster() {
        return new AsyncClusterAdmin(caller);
    }

    /** See {@link Admin#node}. */
    public AsyncNodeAdmin node(Endpoint node) {
        return new AsyncNodeAdmin(caller, node);
    }

    /** See {@link Admin#storage}. */
    public AsyncStorageAdmin storage(Endpoint node) {
        return new AsyncStorageAdmin(caller, node);
    }

    /** See {@link Admin#security}. */
    public AsyncSecurityAdmin security() {
        return new AsyncSecurityAdmin(caller);
    }

    /** See {@link Admin#backups}. */
    public AsyncBackupAdmin backups() {
        return new AsyncBackupAdmin(caller);
    }

    /** See {@link Admin#transfer}. */
    public AsyncTransferAdmin transfer() {
        return new AsyncTransferAdmin(caller);
    }
}
