package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import java.util.Optional;

/**
 * Something that an operation reads, writes or administers.
 *
 * @param key a key, a name, or the prefix of all keys that are meant; empty if the role for any key suffices
 */
public record Access(Role role, Optional<Bytes> key) {

    /** What a user is granted. */
    public enum Role {
        READ,
        WRITE,
        /** For a write whose result tells about the current value. */
        READ_WRITE,
        OPERATE,
        ADMIN;

        public boolean writes() {
            return this == WRITE || this == READ_WRITE;
        }

        /** This role for a key. */
        public Access on(Bytes key) {
            return new Access(this, Optional.of(key));
        }

        /** This role for no key in particular. */
        public Access anywhere() {
            return new Access(this, Optional.empty());
        }
    }
}
