package io.dotkv.bench;

import io.dotkv.client.data.Bytes;

/** One operation of a benchmark. Only a put has a value. */
record BenchOperation(Kind kind, String key, Bytes value) {
    enum Kind {
        GET,
        PUT,
        DELETE
    }

    boolean isRead() {
        return kind == Kind.GET;
    }
}
