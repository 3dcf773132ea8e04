package io.dotkv.storage.api;

/**
 * An estimate of the keys of one database in the whole cluster.
 *
 * @param database its number, or {@link #STRICT}
 * @param expiring how many of the keys have an expiry
 * @param averageTtlMillis of the keys that have an expiry
 */
public record DatabaseSize(int database, long keys, long expiring, long averageTtlMillis) {

    /** Stands for the strict keys, whose number the storage does not know. */
    public static final int STRICT = -1;
}
