package io.dotkv.peers;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.SplittableRandom;

/**
 * Encodes the requests of replication.proto and strict.proto, at the default level, QUORUM. Each write has a random
 * request id in the form of a UUID. A returned writer is valid until the next call. Not thread-safe.
 */
final class DotKvMessages {
    static final String REPLICATION = "dotkv.replication.v1.ReplicationService/";

    private static final int FORM_RAW = 2;
    private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private final ProtoWriter writer = new ProtoWriter();
    private final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
    private final byte[] id = new byte[36];

    ProtoWriter put(Target.Operation put) {
        return writer.clear().bytes(2, put.key()).bytes(4, put.value()).bytes(7, requestId());
    }

    ProtoWriter strictPut(Target.Operation put) {
        return writer.clear().bytes(1, put.key()).bytes(3, put.value()).bytes(6, requestId());
    }

    ProtoWriter get(Target.Operation get) {
        return writer.clear().bytes(2, get.key()).number(4, FORM_RAW);
    }

    /** The length of the first value of a GetResponse, or -1. */
    static int valueBytes(ProtoReader response) {
        return response.enter(2).lengthOf(2);
    }

    byte[] requestId() {
        long bits = 0;
        for (int index = 0; index < id.length; index++, bits >>>= 4) {
            if (index % 16 == 0) {
                bits = random.nextLong();
            }
            id[index] = DIGITS[(int) bits & 15];
        }
        id[8] = id[13] = id[18] = id[23] = '-';
        return id;
    }
}
