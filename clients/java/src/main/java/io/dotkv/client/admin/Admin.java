package io.dotkv.client.admin;

import io.dotkv.client.admin.backup.BackupAdmin;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.node.NodeAdmin;
import io.dotkv.client.admin.security.SecurityAdmin;
import io.dotkv.client.admin.storage.StorageAdmin;
import io.dotkv.client.admin.transfer.TransferAdmin;
import io.dotkv.client.call.Endpoint;

/**
 * What operators do with a cluster.
 *
 * <pre>{@code
 * if (db.admin().cluster().status().isWhole()) {
 *     restartNextNode();
 * }
 * }</pre>
 *
 * <p>Threading: any thread.
 */
public final class Admin {
    private final AsyncAdmin async;

    /** No part of the API. */
    public Admin(AsyncAdmin async) {
        this.async = async;
    }

    /** The same operations, which return at once. */
    public AsyncAdmin async() {
        return async;
    }

    /** The members, the layout, and the state of the replicas. */
    public ClusterAdmin cluster() {
        return new ClusterAdmin(async.cluster());
    }

    /** The health, the settings and the traces of the process at an endpoint. */
    public NodeAdmin node(Endpoint node) {
        return new NodeAdmin(async.node(node));
    }

    /** The rows that the node at an endpoint stores. */
    public StorageAdmin storage(Endpoint node) {
        return new StorageAdmin(async.storage(node));
    }

    /** Users, roles, tokens and certificates. */
    public SecurityAdmin security() {
        return new SecurityAdmin(async.security());
    }

    /** Backups and restores. */
    public BackupAdmin backups() {
        return new BackupAdmin(async.backups());
    }

    /** Whole keys and functions in bulk. */
    public TransferAdmin transfer() {
        return new TransferAdmin(async.transfer());
    }
}
