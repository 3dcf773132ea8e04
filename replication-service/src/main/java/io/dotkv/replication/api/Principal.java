package io.dotkv.replication.api;

/** A client, as its protocol has authenticated it. Any thread. */
public interface Principal {

    /** A client without credentials. Only a node without access control serves it. */
    Principal ANONYMOUS = new Principal() {
        @Override
        public String name() {
            return "";
        }

        @Override
        public boolean has(Access access) {
            return true;
        }
    };

    /** Owns consumer groups, and keeps request ids apart. Empty without access control. */
    String name();

    /** For what depends on stored data. What an operation names was checked before it began. */
    boolean has(Access access);

    /** Whether only so many of its requests are served in a second. */
    default boolean hasRateLimit() {
        return false;
    }
}
