package io.dotkv.cli.format;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.StrictEntry;
import java.util.Optional;

/** Strict keys in the JSON of the API. */
public final class StrictJson {
    private StrictJson() {}

    public static Fields of(StrictEntry<Bytes> entry) {
        return new Fields()
                .with("key", entry.key())
                .bytes("value", "rawValue", entry.value())
                .with("version", entry.version())
                .with(
                        "ttl",
                        entry.ttl()
                                .map(ttl -> new Fields()
                                        .with("seconds", ttl.getSeconds())
                                        .with("nanos", ttl.getNano())));
    }

    /** A key without a value has the version 0. */
    public static Fields of(String key, Optional<StrictEntry<Bytes>> entry) {
        return entry.map(StrictJson::of)
                .orElseGet(() -> new Fields().with("key", key).with("version", 0));
    }
}
