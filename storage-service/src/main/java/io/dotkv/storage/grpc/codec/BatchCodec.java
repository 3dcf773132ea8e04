package io.dotkv.storage.grpc.codec;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.BatchName;
import io.dotkv.proto.storage.v1.BatchTerm;
import io.dotkv.proto.storage.v1.CallFate;
import io.dotkv.proto.storage.v1.EncodedBatch;
import io.dotkv.proto.storage.v1.HeldBatch;
import io.dotkv.proto.storage.v1.Ticket;
import io.dotkv.proto.storage.v1.TicketReceipt;
import io.dotkv.proto.storage.v1.WriteName;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Term;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.UnaryReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Converts what the calls about batches consist of. A batch shares its bytes with its message. */
public final class BatchCodec {
    private static final EnumCodec<CallReceipt.Fate, CallFate> FATES =
            new EnumCodec<>(CallReceipt.Fate.class, CallFate.class);

    private BatchCodec() {}

    static EncodedBatch encode(CommandBatch batch) {
        return EncodedBatch.newBuilder()
                .setRecord(AlgebraCodec.encode(batch.encode()))
                .build();
    }

    static CommandBatch decode(EncodedBatch batch) throws MalformedException {
        return CommandBatch.decode(AlgebraCodec.decode(batch.getRecord()));
    }

    static BatchName encode(BatchId id) {
        return BatchName.newBuilder()
                .setNode(id.origin().node())
                .setBoot(id.origin().boot())
                .setNumber(id.number())
                .build();
    }

    static BatchId decode(BatchName name) throws MalformedException {
        try {
            return new BatchId(new Actor(name.getNode(), name.getBoot()), counter("number", name.getNumber()));
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    static BatchTerm encode(Term term) {
        return BatchTerm.newBuilder()
                .setCounter(term.counter())
                .setNode(term.node())
                .build();
    }

    static Term decode(BatchTerm term) throws MalformedException {
        return Term.checked(term.getCounter(), term.getNode());
    }

    static WriteName encode(KeyDot write) {
        return WriteName.newBuilder()
                .setKey(AlgebraCodec.encode(write.key().bytes()))
                .setEvent(AlgebraCodec.encode(write.dot()))
                .build();
    }

    static KeyDot decode(WriteName write) throws MalformedException {
        return new KeyDot(AlgebraCodec.decodeKey(write.getKey()), AlgebraCodec.decode(write.getEvent()));
    }

    public static Ticket encode(CallTicket ticket) {
        return Ticket.newBuilder()
                .setSender(ticket.sender())
                .setNumber(ticket.number())
                .setFloor(ticket.floor())
                .setVersion(ticket.version())
                .build();
    }

    public static CallTicket decode(Ticket ticket) throws MalformedException {
        // The number 0 only carries a floor.
        if (ticket.getNumber() == 0 && ticket.getFloor() == 0) {
            throw new MalformedException("the number of a ticket is missing");
        }
        return new CallTicket(
                ticket.getSender(),
                counter("number", ticket.getNumber()),
                counter("floor", ticket.getFloor()),
                counter("version", ticket.getVersion()));
    }

    static TicketReceipt encode(CallReceipt receipt) {
        return TicketReceipt.newBuilder()
                .setTicket(encode(receipt.ticket()))
                .setFate(FATES.encode(receipt.fate()))
                .setReplies(AlgebraCodec.encode(receipt.replies()))
                .build();
    }

    static CallReceipt decode(TicketReceipt receipt) throws MalformedException {
        if (receipt.getReplies().size() > CallReceipt.MAX_REPLY_BYTES) {
            throw new MalformedException("a receipt has at most " + CallReceipt.MAX_REPLY_BYTES + " bytes of replies");
        }
        return new CallReceipt(
                decode(receipt.getTicket()),
                FATES.decode(receipt.getFate()),
                AlgebraCodec.decode(receipt.getReplies()));
    }

    static HeldBatch encode(BatchCall.HeldHeader held) {
        BatchHeader header = held.header();
        HeldBatch.Builder message = HeldBatch.newBuilder()
                .setName(encode(header.id()))
                .putAllTerms(byNumber(header.terms(), BatchCodec::encode))
                .setSegments(header.segments())
                .setTentative(held.isTentative())
                .setOutdated(held.isOutdated())
                .setAgeNanos(held.ageNanos());
        if (header.firstWrite() != null) {
            message.setFirstWrite(encode(header.firstWrite()));
        }
        return message.build();
    }

    static BatchCall.HeldHeader decode(HeldBatch held) throws MalformedException {
        if (held.getTermsCount() == 0) {
            throw new MalformedException("a batch has no partition");
        }
        SortedMap<PartitionId, Term> terms = byPartition(held.getTermsMap(), BatchCodec::decode);
        return new BatchCall.HeldHeader(
                new BatchHeader(
                        decode(held.getName()),
                        ImmutableSortedMap.copyOfSorted(terms),
                        held.hasFirstWrite() ? decode(held.getFirstWrite()) : null,
                        StorageRequestCodec.notNegative("segments", held.getSegments())),
                held.getTentative(),
                held.getOutdated(),
                held.getAgeNanos());
    }

    static <T, M> Map<Integer, M> byNumber(SortedMap<PartitionId, T> values, Function<T, M> encode) {
        Map<Integer, M> messages = new LinkedHashMap<>();
        values.forEach((partition, value) -> messages.put(partition.number(), encode.apply(value)));
        return messages;
    }

    static <M, T> SortedMap<PartitionId, T> byPartition(Map<Integer, M> messages, UnaryReply.Decode<M, T> one)
            throws MalformedException {
        SortedMap<PartitionId, T> values = new TreeMap<>();
        for (var each : messages.entrySet()) {
            values.put(StorageRequestCodec.partition(each.getKey()), one.decode(each.getValue()));
        }
        return values;
    }

    static long counter(String field, long value) throws MalformedException {
        if (value < 0) {
            throw new MalformedException(field + " is too large: " + Long.toUnsignedString(value));
        }
        return value;
    }
}
