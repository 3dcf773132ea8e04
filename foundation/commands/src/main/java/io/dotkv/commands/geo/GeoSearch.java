package io.dotkv.commands.geo;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.SlotElements;
import io.dotkv.kernel.collections.Element;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * A search for the members in an area. It examines the members of the cells that cover the area, and keeps no more
 * matches in memory than it may return.
 *
 * @param direction 1 for the nearest first, -1 for the farthest first, 0 for the order in which they are found
 * @param takesAny whether the search ends as soon as it has {@code count} matches
 */
record GeoSearch(GeoArea area, int direction, long count, boolean takesAny) {

    private static final long MAX_EXAMINED = 1_000_000;
    private static final long MAX_EDGE_TESTS = 100_000_000;

    record GeoMatch(Element member, double meters, long position) {}

    Collection<GeoMatch> in(SlotElements places) {
        TreeSet<GeoMatch> best = new TreeSet<>(Comparator.<GeoMatch>comparingDouble(match -> direction * match.meters())
                .thenComparingLong(GeoMatch::position));
        long most = mostExamined();
        long examined = 0;
        long bytes = 0;
        for (GeoCell cell : GeoCell.covering(area)) {
            for (Element member : places.walk(cell.members(), false, 0)) {
                if (++examined > most) {
                    throw new CommandException("ERR the search would examine more than " + most
                            + " members: use a smaller area, or COUNT with ANY");
                }
                GeoPoint point = GeoPoint.of(member);
                if (area.contains(point)) {
                    best.add(new GeoMatch(member, area.center().metersTo(point), examined));
                    bytes += member.sizeBytes()
                            - (best.size() > count ? best.removeLast().member().sizeBytes() : 0);
                    CommandException.unless(
                            best.size() <= Allowance.MAX_ITEMS && bytes <= Allowance.MAX_BYTES,
                            Allowance.REPLY_TOO_LARGE);
                }
                if (takesAny && best.size() == count) {
                    return best;
                }
            }
        }
        return best;
    }

    private long mostExamined() {
        int edges = area instanceof GeoArea.Polygon polygon ? polygon.vertices().size() : 1;
        return Math.min(MAX_EXAMINED, MAX_EDGE_TESTS / edges);
    }
}
