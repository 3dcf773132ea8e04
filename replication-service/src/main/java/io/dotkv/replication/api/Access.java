package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import java.util.Optional;

/**
 * Something that an operation reads, writes or administers.
 *
 * @param key a key, a name, or the prefix of all keys that are meant; empty if the role for any key suffices
 * @param database of the key. Strict keys, locks, feeds and channels count as database 0
 */
public record Access(Role role, Optional<Bytes> key, int database) {
    public Access(Role role, Optional<Bytes> key) {
        this(role, key, 0);
    }

    /** What a user is granted. */
    public enum Role {
        READ,
        WRITE,
        /** For a write whose result tells about the current value. */
        READ_WRITE,
        /** For what neither tells nor changes a value, such as a latch. Either role is enough. */
        READ_OR_WRITE,
        OPERATE,
        ADMIN;

        public boolean writes() {
            return this == WRITE || this == READ_WRITE;
        }

        /** This role for a key. */
        public Access on(Bytes key) {
            return new Access(this, Optional.of(key));
        }

        /** This role for a name in a database. */
        public Access on(int database, Bytes name) {
            return new Access(this, Optional.of(name), database);
        }

        /** This role for an ordinary key or prefix in its {@linkplain DatabaseKeys stored form}. */
        public Access onStored(Bytes key) {
            return on(DatabaseKeys.databaseOf(key), DatabaseKeys.nameOf(key));
        }

        /** This role for no key in particular. */
        public Access anywhere() {
            return new Access(this, Optional.empty());
        }
    }
}
