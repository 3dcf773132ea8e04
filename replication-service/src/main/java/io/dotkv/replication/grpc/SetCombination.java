package io.dotkv.replication.grpc;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.CombineSetsResponse;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.SetOperand;
import io.dotkv.proto.replication.v1.SetValue;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.grpc.codec.FailureException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Combines sets as their reads end. It records for each element which of the sets have it. */
final class SetCombination implements BatchResults<ReadResponse, CombineSetsResponse> {
    private static final long MAX_INPUT_BYTES = 16 << 20;
    private static final long ELEMENT_BYTES = 64;

    private final CombineSetsRequest request;
    private final int maxBytes;
    private final ByteBudget.Share room;
    private final Map<ByteString, Occurrences> elements = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private long inputBytes;

    /** In how many sets an element is, and whether the first is among them. */
    private record Occurrences(int sets, boolean inFirst) {
        Occurrences plus(Occurrences other) {
            return new Occurrences(sets + other.sets, inFirst || other.inFirst);
        }
    }

    SetCombination(CombineSetsRequest request, int maxBytes, ByteBudget.Share room) {
        this.request = request;
        this.maxBytes = maxBytes;
        this.room = room;
    }

    /** One read for each set. */
    List<ReadRequest> reads() {
        return request.getSetsList().stream().map(this::read).toList();
    }

    private ReadRequest read(SetOperand set) {
        ReadRequest.Builder read = ReadRequest.newBuilder()
                .setConsistencyValue(request.getConsistencyValue())
                .setMaxAnswerBytes(Portion.MOST_BYTES);
        return (set.hasRawKey() ? read.setRawKey(set.getRawKey()) : read.setKey(set.getKey())).build();
    }

    @Override
    public int inFlight() {
        return 8;
    }

    @Override
    public void done(int index, ReadResponse response) throws FailureException {
        Content content = response.getContent();
        SetValue set = request.getSets(index).getRemoveWins() ? content.getRemoveWinsSet() : content.getSet();
        List<ByteString> all = new ArrayList<>(set.getElementsList().asByteStringList());
        all.addAll(set.getRawElementsList());
        long bytes = all.stream()
                .mapToLong(element -> ELEMENT_BYTES + element.size())
                .sum();
        inputBytes += bytes;
        if (inputBytes > MAX_INPUT_BYTES) {
            throw refusal(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    "the sets have more than " + MAX_INPUT_BYTES + " bytes together. Combine fewer sets.");
        }
        if (!room.grow(bytes)) {
            throw refusal(Failure.Reason.OVERLOADED, "this node holds too many bytes of answers. Retry later.");
        }
        Occurrences once = new Occurrences(1, index == 0);
        all.forEach(element -> elements.merge(element, once, Occurrences::plus));
    }

    @Override
    public void failed(int index, Status status) throws FailureException {
        throw new FailureException(status);
    }

    @Override
    public CombineSetsResponse answer() throws FailureException {
        SetValue.Builder set = SetValue.newBuilder();
        elements.values().removeIf(found -> !isInResult(found));
        for (ByteString element : elements.keySet()) {
            if (element.isValidUtf8()) {
                set.addElementsBytes(element);
            } else {
                set.addRawElements(element);
            }
        }
        CombineSetsResponse response =
                CombineSetsResponse.newBuilder().setSet(set).build();
        if (response.getSerializedSize() > maxBytes) {
            throw refusal(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    "the answer has " + response.getSerializedSize() + " bytes, and the client takes " + maxBytes
                            + ". Allow the client larger messages, and say so in max_answer_bytes.");
        }
        return response;
    }

    private boolean isInResult(Occurrences found) {
        return switch (request.getOperation()) {
            case UNION -> true;
            case INTERSECTION -> found.sets() == request.getSetsCount();
            case DIFFERENCE -> found.inFirst() && found.sets() == 1;
            case SET_OPERATION_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalStateException("an unchecked request");
        };
    }

    private static FailureException refusal(Failure.Reason reason, String why) {
        return new FailureException(new Failure(reason, "The set operation was not answered: " + why));
    }
}
