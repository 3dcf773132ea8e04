package io.dotkv.commands.geo;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/**
 * A position in degrees, on a sphere of the size of the Earth. Its score in a sorted set is the number of the finest
 * {@link GeoCell} that contains it.
 */
record GeoPoint(double longitude, double latitude) {

    static final double MAX_LONGITUDE = 180;

    /** Where the square map of the Mercator projection ends. */
    static final double MAX_LATITUDE = 85.05112878;

    static final double EARTH_RADIUS_METERS = 6_372_797.560856;

    private static final String BASE_32 = "0123456789bcdefghjkmnpqrstuvwxyz";

    static GeoPoint parse(Bytes longitude, Bytes latitude) {
        GeoPoint point = new GeoPoint(Doubles.parse(longitude), Doubles.parse(latitude));
        if (!point.equals(point.onMap())) {
            throw new CommandException(
                    "ERR invalid longitude,latitude pair " + shown(point.longitude) + "," + shown(point.latitude));
        }
        return point;
    }

    private static String shown(double degrees) {
        return Double.isInfinite(degrees)
                ? Doubles.format(degrees)
                : new BigDecimal(degrees).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
    }

    static GeoPoint of(Element member) {
        return ofScore(member.score());
    }

    static GeoPoint ofScore(double score) {
        return GeoCell.finest((long) score).center();
    }

    long score() {
        return GeoCell.of(this, GeoCell.FINEST_LEVEL).number();
    }

    /** The nearest position that can be stored. */
    GeoPoint onMap() {
        return new GeoPoint(
                Math.clamp(longitude, -MAX_LONGITUDE, MAX_LONGITUDE),
                Math.clamp(latitude, -MAX_LATITUDE, MAX_LATITUDE));
    }

    /** The standard geohash, whose map reaches the poles. Its eleventh digit is 0, since a score has only 52 bits. */
    String geohash() {
        long number = GeoCell.of(this, GeoCell.FINEST_LEVEL, 90).number();
        StringBuilder digits = new StringBuilder();
        for (int shift = 2 * GeoCell.FINEST_LEVEL - 5; shift >= 0; shift -= 5) {
            digits.append(BASE_32.charAt((int) ((number >> shift) & 31)));
        }
        return digits.append('0').toString();
    }

    /** The distance along the great circle, by the haversine formula. */
    double metersTo(GeoPoint other) {
        double from = Math.toRadians(latitude);
        double to = Math.toRadians(other.latitude);
        if (longitude == other.longitude) {
            return EARTH_RADIUS_METERS * Math.abs(to - from);
        }
        double north = StrictMath.sin((to - from) / 2);
        double east = StrictMath.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
        double haversine = north * north + StrictMath.cos(from) * StrictMath.cos(to) * east * east;
        return 2 * EARTH_RADIUS_METERS * StrictMath.asin(Math.sqrt(Math.min(1, haversine)));
    }

    /** Rounds a distance to four decimals. */
    static Reply replyOfDistance(double distance) {
        return Reply.text(
                BigDecimal.valueOf((long) Math.rint(distance * 10_000), 4).toPlainString());
    }

    Reply reply() {
        return Reply.array(List.of(replyOf(longitude), replyOf(latitude)));
    }

    /** Rounds to 17 decimals, as Valkey does. Only a coordinate near 0 has more decimals than that. */
    private static Reply replyOf(double degrees) {
        return new Reply.Real(
                Math.abs(degrees) >= 1
                        ? degrees
                        : new BigDecimal(degrees)
                                .setScale(17, RoundingMode.HALF_EVEN)
                                .doubleValue());
    }
}
