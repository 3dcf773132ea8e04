package io.dotkv.client.internal;

import io.dotkv.client.data.Bytes;
import io.dotkv.proto.storage.v1.Leaf;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The constructor of a leaf of the API, whose package this one must not use.
 *
 * @param <T> that leaf
 */
public interface LeafMaker<T> {

    T make(
            int node,
            int boot,
            long counter,
            Bytes path,
            long time,
            Bytes payload,
            Optional<Instant> expiresAt,
            long renewedTime,
            long expiryRole);

    static <T> List<T> leaves(List<Leaf> leaves, LeafMaker<T> maker) {
        return leaves.stream()
                .map(leaf -> maker.make(
                        leaf.getDot().getNode(),
                        leaf.getDot().getBoot(),
                        leaf.getDot().getCounter(),
                        Messages.bytes(leaf.getPath()),
                        leaf.getTime(),
                        Messages.bytes(leaf.getPayload()),
                        leaf.getExpiresMillis() == 0
                                ? Optional.empty()
                                : Optional.of(Instant.ofEpochMilli(leaf.getExpiresMillis())),
                        leaf.getRenewedTime(),
                        leaf.getExpiryRole()))
                .toList();
    }
}
