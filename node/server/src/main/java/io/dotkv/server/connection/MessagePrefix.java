package io.dotkv.server.connection;

import io.netty.buffer.ByteBuf;

/** The five bytes before a gRPC message: a flag, and the length. Frames can cut them at any place. One thread. */
final class MessagePrefix {
    private static final int BYTES = 5;

    private int readBytes;
    private boolean isCompressed;
    private long length;

    /** Takes the missing bytes of the prefix from an index on, leaves the data unread, and returns the next index. */
    int read(ByteBuf data, int from) {
        int at = from;
        for (; readBytes < BYTES && at < data.writerIndex(); readBytes++, at++) {
            if (readBytes == 0) {
                isCompressed = data.getByte(at) != 0;
                length = 0;
            } else {
                length = length << Byte.SIZE | data.getUnsignedByte(at);
            }
        }
        return at;
    }

    boolean isWhole() {
        return readBytes == BYTES;
    }

    boolean isCompressed() {
        return isCompressed;
    }

    /** The length of the message, once the prefix is whole. */
    long length() {
        return length;
    }

    /** Begins the prefix of the next message. */
    void reset() {
        readBytes = 0;
    }
}
