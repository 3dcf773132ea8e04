package io.dotkv.storage.grpc.packed;

import io.dotkv.storage.api.Requests;

/** A call that came in packed form. */
public sealed interface PackedCall {
    /** @param held what the answer leaves out */
    record OfRead(Requests.Read request, HeldValues held) implements PackedCall {}

    record OfApply(Requests.Apply request) implements PackedCall {}
}
