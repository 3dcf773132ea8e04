package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.ChangedRow;
import io.dotkv.proto.storage.v1.ChangedRows;
import io.dotkv.proto.storage.v1.GetChangesRequest;
import io.dotkv.proto.storage.v1.GetChangesResponse;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts the calls of change feeds to messages and back. */
public final class FeedCodec {
    private FeedCodec() {}

    public static GetChangesRequest encode(Requests.Changes request) {
        FeedFilter filter = request.filter();
        return GetChangesRequest.newBuilder()
                .setPrefix(AlgebraCodec.encode(filter.prefix()))
                .setExact(filter.isExact())
                .setElements(filter.hasElements())
                .setEvents(filter.mode() != FeedFilter.Mode.STATES)
                .setCausal(filter.mode() == FeedFilter.Mode.CAUSAL_EVENTS)
                .setPositions(AlgebraCodec.encode(FeedPosition.encode(request.positions())))
                .build();
    }

    public static Requests.Changes decode(GetChangesRequest request) throws MalformedException {
        FeedFilter.Mode events = request.getCausal() ? FeedFilter.Mode.CAUSAL_EVENTS : FeedFilter.Mode.EVENTS;
        return new Requests.Changes(
                new FeedFilter(
                        request.getEvents() ? events : FeedFilter.Mode.STATES,
                        StorageRequestCodec.partOfKey("prefix", request.getPrefix()),
                        request.getExact(),
                        request.getElements()),
                FeedPosition.decode(AlgebraCodec.decode(request.getPositions())));
    }

    public static GetChangesResponse encode(List<FeedPage> pages) {
        GetChangesResponse.Builder response = GetChangesResponse.newBuilder();
        for (FeedPage page : pages) {
            ChangedRows.Builder rows = response.addPagesBuilder()
                    .setResync(page.isResync())
                    .setPosition(AlgebraCodec.encode(
                            FeedPosition.encode(new TreeMap<>(Map.of(page.partition(), page.position())))));
            for (KeyChange change : page.changes()) {
                ChangedRow.Builder row = rows.addRowsBuilder()
                        .setKey(AlgebraCodec.encode(change.key().bytes()))
                        .setRow(AlgebraCodec.encode(change.row()))
                        .setWallMillis(change.wallMillis())
                        .setExpiry(change.isExpiry());
                change.dot().ifPresent(dot -> row.setDot(AlgebraCodec.encode(dot)));
            }
        }
        return response.build();
    }

    public static List<FeedPage> decode(GetChangesResponse response) throws MalformedException {
        List<FeedPage> pages = new ArrayList<>();
        for (ChangedRows page : response.getPagesList()) {
            List<KeyChange> changes = AlgebraCodec.decodeAll(
                    page.getRowsList(),
                    row -> new KeyChange(
                            AlgebraCodec.decodeKey(row.getKey()),
                            AlgebraCodec.decode(row.getRow()),
                            row.hasDot() ? Optional.of(AlgebraCodec.decode(row.getDot())) : Optional.empty(),
                            row.getWallMillis(),
                            row.getExpiry()));
            FeedPosition.decode(AlgebraCodec.decode(page.getPosition()))
                    .forEach((partition, position) ->
                            pages.add(new FeedPage(partition, page.getResync(), changes, position)));
        }
        return pages;
    }
}
