package io.dotkv.peers;

/** A connection to one node of a store. It is used on the event loop, and ends operations there. */
interface Target extends AutoCloseable {
    String HOST = "127.0.0.1";

    /** A put or a get. Its bytes do not change until it has ended. */
    interface Operation {
        boolean isGet();

        byte[] key();

        byte[] value();

        /** Ends a put. */
        void stored();

        /** Ends a get; the length is negative if the key has no value. */
        void found(int valueBytes);

        void failed(String reason);
    }

    void send(Operation operation);

    @Override
    void close();
}
