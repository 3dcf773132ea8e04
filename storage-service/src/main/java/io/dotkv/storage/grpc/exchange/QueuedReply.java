package io.dotkv.storage.grpc.exchange;

import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.grpc.packed.Confirmations;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.ArrayList;
import java.util.List;

/** An answer that waits to be sent. Only a call that came packed gets a packed answer. */
sealed interface QueuedReply {
    /** What it adds to a message. */
    int sizeBytes();

    record OfMessage(Reply reply) implements QueuedReply {
        @Override
        public int sizeBytes() {
            return reply.getSerializedSize();
        }
    }

    record OfRow(PackedRecord row) implements QueuedReply {
        @Override
        public int sizeBytes() {
            return row.sizeBytes();
        }
    }

    record OfConfirmation(long id, Confirmation confirmation) implements QueuedReply {
        @Override
        public int sizeBytes() {
            return Confirmations.MAX_BYTES;
        }
    }

    /** Collects the answers of one message. */
    final class Batch {
        private final ExchangeResponse.Builder message = ExchangeResponse.newBuilder();
        private final List<PackedRecord> rows = new ArrayList<>();
        private final Confirmations confirmations = new Confirmations();

        void add(QueuedReply queued) {
            switch (queued) {
                case OfMessage(Reply reply) -> message.addReplies(reply);
                case OfRow(PackedRecord row) -> rows.add(row);
                case OfConfirmation(long id, Confirmation confirmation) -> confirmations.add(id, confirmation);
            }
        }

        ExchangeResponse build(long echo) {
            if (!rows.isEmpty()) {
                message.setPacked(PackedFrame.encode(rows));
            }
            return message.setConfirmations(confirmations.encode())
                    .setEcho(echo)
                    .build();
        }
    }
}
