package io.dotkv.commands.geo;

import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import java.util.List;
import java.util.stream.Stream;

/**
 * One cell of a map that is cut into 2^level columns and as many rows. The number of a cell interleaves the bits of its
 * column and row. A position is stored as a member of a sorted set, whose score is the number of the finest cell that
 * contains the position. So all positions in a cell of any level form one range of scores.
 */
record GeoCell(int level, long column, long row) {

    static final int FINEST_LEVEL = 26;

    private static final long ROW_BITS = 0x5555555555555555L;
    private static final double HALF_EQUATOR_METERS = 20_037_726.37;

    /**
     * The offsets of a cell and its eight neighbours, to the east and to the north. Unsorted results come in this
     * order, as they do from Valkey.
     */
    private static final int[][] AROUND = {{0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
    };

    static GeoCell finest(long number) {
        return new GeoCell(FINEST_LEVEL, Long.compress(number, ~ROW_BITS), Long.compress(number, ROW_BITS));
    }

    static GeoCell of(GeoPoint point, int level) {
        return of(point, level, GeoPoint.MAX_LATITUDE);
    }

    static GeoCell of(GeoPoint point, int level, double maxLatitude) {
        return new GeoCell(
                level,
                indexOf(point.longitude(), GeoPoint.MAX_LONGITUDE, level),
                indexOf(point.latitude(), maxLatitude, level));
    }

    private static long indexOf(double degrees, double most, int level) {
        return (long) Math.scalb((degrees + most) / (2 * most), level);
    }

    /** Up to nine cells that together contain an area. */
    static List<GeoCell> covering(GeoArea area) {
        GeoPoint center = area.center().onMap();
        GeoArea.Extent wanted = area.extent();
        GeoCell fine = of(center, levelFor(area.reachMeters(), center));
        GeoCell middle = fine.level == 1 || fine.neighboursContain(wanted) ? fine : of(center, fine.level - 1);
        return Stream.of(AROUND)
                .filter(step -> middle.level == 1 || wanted.leaves(middle.extent(), step[0], step[1]))
                .map(step -> middle.moved(step[0], step[1]))
                .distinct()
                .toList();
    }

    /** The level whose cells suit a search radius. Cells narrow towards the poles, so larger ones are used there. */
    private static int levelFor(double meters, GeoPoint center) {
        int halvings = 0;
        while (halvings < Integer.SIZE && Math.scalb(meters, halvings) < HALF_EQUATOR_METERS) {
            halvings++;
        }
        double latitude = Math.abs(center.latitude());
        return Math.clamp(halvings - (latitude > 80 ? 3L : latitude > 66 ? 2L : 1L), 1, FINEST_LEVEL);
    }

    private boolean neighboursContain(GeoArea.Extent wanted) {
        GeoArea.Extent low = moved(-1, -1).extent();
        GeoArea.Extent high = moved(1, 1).extent();
        return low.west() <= wanted.west()
                && low.south() <= wanted.south()
                && high.east() >= wanted.east()
                && high.north() >= wanted.north();
    }

    /** The neighbouring cell at these offsets. A step over an edge of the map leads to the opposite edge. */
    private GeoCell moved(int east, int north) {
        long mask = (1L << level) - 1;
        return new GeoCell(level, east == 0 ? column : (column + east) & mask, north == 0 ? row : (row + north) & mask);
    }

    private GeoArea.Extent extent() {
        return new GeoArea.Extent(
                edge(column, GeoPoint.MAX_LONGITUDE),
                edge(column + 1, GeoPoint.MAX_LONGITUDE),
                edge(row, GeoPoint.MAX_LATITUDE),
                edge(row + 1, GeoPoint.MAX_LATITUDE));
    }

    private double edge(long index, double most) {
        return Math.scalb((double) index, -level) * (2 * most) - most;
    }

    GeoPoint center() {
        GeoArea.Extent extent = extent();
        return new GeoPoint((extent.west() + extent.east()) / 2, (extent.south() + extent.north()) / 2).onMap();
    }

    long number() {
        return Long.expand(column, ~ROW_BITS) | Long.expand(row, ROW_BITS);
    }

    /** The part of a sorted set that lies in the cell. */
    Range members() {
        int shift = 2 * (FINEST_LEVEL - level);
        return new Range(
                Scores.encode((double) (number() << shift)), Scores.encode((double) ((number() + 1) << shift)));
    }
}
