package io.dotkv.replication.api;

import io.dotkv.cluster.api.Member;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;

/**
 * A port that provides the storages of the other members. The launcher implements it; it makes a client when it is
 * first asked for a member and closes it when it stops.
 */
@FunctionalInterface
public interface StorageDirectory {
    /**
     * The storage of a member; empty while its address is not known. The same instance as long as the member keeps its
     * address. It reaches that member of that cluster or nobody, whoever listens at the address: so the answers of two
     * members never come from one process.
     */
    Optional<Storage> storageOf(String clusterId, Member member);

    /** Only these storages are used from now on. The others have departed or have another address. */
    default void keepOnly(List<Storage> used) {}
}
