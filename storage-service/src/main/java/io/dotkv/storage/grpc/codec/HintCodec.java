package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.FenceHintsRequest;
import io.dotkv.proto.storage.v1.KeepHintRequest;
import io.dotkv.proto.storage.v1.KeptHints;
import io.dotkv.proto.storage.v1.NextHintsRequest;
import io.dotkv.proto.storage.v1.NextHintsResponse;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.HintPage.Hint;
import io.dotkv.storage.api.Requests;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts writes that are kept for other nodes to messages and back. */
public final class HintCodec {
    private HintCodec() {}

    public static KeepHintRequest encode(Requests.KeepHint request) {
        return KeepHintRequest.newBuilder()
                .setRegistration(request.registration())
                .setNodeNumber(request.node())
                .setDelta(AlgebraCodec.encode(request.delta()))
                .setRequestId(request.requestId())
                .setPlacement(request.placement())
                .build();
    }

    public static Requests.KeepHint decode(KeepHintRequest request, long deadlineNanos) throws MalformedException {
        return new Requests.KeepHint(
                StorageRequestCodec.placement(request.getRegistration()),
                StorageRequestCodec.positive("node_number", request.getNodeNumber()),
                AlgebraCodec.decode(request.getDelta()),
                StorageRequestCodec.requestId(request.getRequestId(), request.getRequestIdBytes()),
                deadlineNanos,
                request.getPlacement());
    }

    public static FenceHintsRequest encode(Requests.FenceHints request) {
        return FenceHintsRequest.newBuilder()
                .setNodeNumber(request.first().node())
                .setBelow(request.first().boot())
                .build();
    }

    public static Requests.FenceHints decode(FenceHintsRequest request) throws MalformedException {
        return new Requests.FenceHints(new Actor(
                StorageRequestCodec.positive("node_number", request.getNodeNumber()),
                StorageRequestCodec.positive("below", request.getBelow())));
    }

    public static NextHintsRequest encode(Requests.NextHints request) {
        return NextHintsRequest.newBuilder()
                .setClosed(request.closed())
                .setNodeNumber(request.node())
                .addAllDelivered(request.delivered())
                .build();
    }

    public static Requests.NextHints decode(NextHintsRequest request) throws MalformedException {
        return new Requests.NextHints(
                StorageRequestCodec.placement(request.getClosed()),
                StorageRequestCodec.notNegative("node_number", request.getNodeNumber()),
                request.getDeliveredList());
    }

    public static NextHintsResponse encode(HintPage page) {
        NextHintsResponse.Builder response = NextHintsResponse.newBuilder().addAllKept(encode(page.kept()));
        for (Hint hint : page.hints()) {
            response.addHintsBuilder()
                    .setId(hint.id())
                    .setNodeNumber(hint.node())
                    .setDelta(AlgebraCodec.encode(hint.delta()))
                    .setRequestId(hint.requestId())
                    .setPlacement(hint.placement());
        }
        return response.build();
    }

    public static HintPage decode(NextHintsResponse response) throws MalformedException {
        List<Hint> hints = AlgebraCodec.decodeAll(
                response.getHintsList(),
                hint -> new Hint(
                        hint.getId(),
                        StorageRequestCodec.positive("node_number", hint.getNodeNumber()),
                        AlgebraCodec.decode(hint.getDelta()),
                        StorageRequestCodec.requestId(hint.getRequestId(), hint.getRequestIdBytes()),
                        hint.getPlacement()));
        return new HintPage(hints, decode(response.getKeptList()));
    }

    /** How many writes are kept for each node. */
    static List<KeptHints> encode(SortedMap<Integer, Long> kept) {
        return kept.entrySet().stream()
                .map(entry -> KeptHints.newBuilder()
                        .setNodeNumber(entry.getKey())
                        .setCount(entry.getValue())
                        .build())
                .toList();
    }

    static SortedMap<Integer, Long> decode(List<KeptHints> kept) {
        SortedMap<Integer, Long> decoded = new TreeMap<>();
        kept.forEach(each -> decoded.put(each.getNodeNumber(), each.getCount()));
        return decoded;
    }
}
