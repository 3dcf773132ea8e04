/**
 * The packed form of reads, applies and their answers on the stream between two nodes. {@link
 * io.dotkv.storage.grpc.packed.PackedCodec} converts each to a {@link io.dotkv.storage.grpc.packed.PackedRecord}, and
 * {@link io.dotkv.storage.grpc.packed.PackedFrame} puts the records of one message together. {@link
 * io.dotkv.storage.grpc.packed.Confirmations} answers applies by ranges of ids. {@link
 * io.dotkv.storage.grpc.packed.HeldValues} keeps values that the caller has out of the answer to a read.
 *
 * <p>Numbers, bytes, dots and dot sets are written as {@link io.dotkv.kernel.encoding.Encoding} describes. The form is
 * a contract between versions: another form needs another field in the greeting of the stream.
 */
@NullMarked
package io.dotkv.storage.grpc.packed;

import org.jspecify.annotations.NullMarked;
