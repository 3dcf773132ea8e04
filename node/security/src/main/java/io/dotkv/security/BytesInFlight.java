package io.dotkv.security;

/**
 * What one connection holds of the bytes in flight of its user. Its operations are denied while the user's other
 * connections and calls fill the limit.
 */
public interface BytesInFlight {

    /** Of a client without a limit. */
    BytesInFlight UNLIMITED = new BytesInFlight() {
        @Override
        public void hold(long bytes) {
            // Nobody asks.
        }

        @Override
        public boolean isScarce() {
            return false;
        }

        @Override
        public void requireRoom() {
            // There always is.
        }
    };

    /** Sets how much it holds, which is 0 in the end. One thread at a time. */
    void hold(long bytes);

    /** Whether the user holds half of its limit, this connection included. Any thread. */
    boolean isScarce();

    /** Refuses with a {@link io.dotkv.tls.DeniedException} if the others fill the limit. Any thread. */
    void requireRoom();
}
