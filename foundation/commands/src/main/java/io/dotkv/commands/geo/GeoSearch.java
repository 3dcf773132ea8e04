package io.dotkv.commands.geo;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.SlotElements;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A search for the members in an area. It {@linkplain #examine examines} the members of the {@link #cells} that cover
 * the area, and keeps no more matches in memory than it may return. One thread at a time.
 */
public final class GeoSearch {

    private static final long MAX_EXAMINED = 1_000_000;
    private static final long MAX_EDGE_TESTS = 100_000_000;
    private static final int MATCH_OVERHEAD_BYTES = 96;

    private final GeoQuery query;
    private final GeoArea area;
    private final Comparator<GeoMatch> order;

    /** The best matches so far, with the worst of them at the head. */
    private final Queue<GeoMatch> best;

    private long found;
    private long nameBytes;

    private record GeoMatch(Bytes name, double score, double meters, long position) {}

    GeoSearch(GeoQuery query) {
        int direction = query.direction();
        this.query = query;
        this.area = query.area();
        this.order = Comparator.<GeoMatch>comparingDouble(match -> direction * match.meters())
                .thenComparingLong(GeoMatch::position);
        this.best = new PriorityQueue<>(order.reversed());
    }

    /**
     * The search of a command whose arguments a replica has checked.
     *
     * @param centerScore the score of the {@link #centerMember}, if the command names one
     */
    public static GeoSearch of(Command command, double centerScore) {
        return new GeoSearch(new GeoQuery(
                command.verb().name(), command.arguments(), true, name -> Element.scored(name, centerScore)));
    }

    /** Null if the command gives its center by coordinates. */
    public @Nullable Bytes centerMember() {
        return query.centerMember;
    }

    /** The parts of the sorted set that have to be examined, in this order. */
    public List<Range> cells() {
        return GeoCell.covering(area).stream().map(GeoCell::members).toList();
    }

    /** How many edges each member is tested against. */
    public int edges() {
        return area instanceof GeoArea.Polygon polygon ? polygon.vertices().size() : 1;
    }

    /** Runs the whole search in one piece, within the {@link Allowance} of a command. */
    Reply in(SlotElements places) {
        long most = Math.min(MAX_EXAMINED, MAX_EDGE_TESTS / edges());
        long examined = 0;
        for (Range cell : cells()) {
            for (Element member : places.walk(cell, false, 0)) {
                if (++examined > most) {
                    throw new CommandException(Allowance.areaTooLarge(most));
                }
                examine(member);
                CommandException.unless(
                        best.size() * query.itemsOfMatch() <= Allowance.MAX_ITEMS && nameBytes <= Allowance.MAX_BYTES,
                        Allowance.REPLY_TOO_LARGE);
                if (isOver()) {
                    return reply();
                }
            }
        }
        return reply();
    }

    private Reply reply() {
        List<Reply> items = new ArrayList<>();
        drainTo(items::add);
        return Reply.array(items);
    }

    public void examine(Element member) {
        GeoPoint point = GeoPoint.of(member);
        if (!isOver() && area.contains(point)) {
            best.add(new GeoMatch(member.name(), member.score(), area.center().metersTo(point), found++));
            nameBytes += member.name().length()
                    - (best.size() > query.count() ? best.remove().name().length() : 0);
        }
    }

    /** Whether the search has found all that {@code ANY} asks for. */
    public boolean isOver() {
        return query.takesAny && found == query.count();
    }

    /** Whether the matches come in the order in which they are found, so that they may be drained at any time. */
    public boolean isUnsorted() {
        return query.direction() == 0;
    }

    /** About how much memory the matches take that have not been drained. */
    public long heldBytes() {
        return nameBytes + (long) MATCH_OVERHEAD_BYTES * best.size();
    }

    /** Passes on the matches as items of the reply, and forgets them. */
    public void drainTo(Consumer<Reply> items) {
        List<GeoMatch> sorted = best.stream().sorted(order).toList();
        best.clear();
        nameBytes = 0;
        for (GeoMatch match : sorted) {
            items.accept(describe(match));
            if (query.stores) {
                items.accept(Reply.of(
                        Scores.encode(query.storesDistances ? match.meters() / query.unitMeters : match.score())));
            }
        }
    }

    private Reply describe(GeoMatch match) {
        List<Reply> parts = new ArrayList<>(List.of(Reply.of(match.name())));
        for (GeoQuery.Detail detail : query.details) {
            parts.add(
                    switch (detail) {
                        case DISTANCE -> GeoPoint.replyOfDistance(match.meters() / query.unitMeters);
                        case SCORE -> Reply.of((long) match.score());
                        case COORDINATES -> GeoPoint.ofScore(match.score()).reply();
                    });
        }
        return parts.size() == 1 ? parts.getFirst() : Reply.array(parts);
    }
}
