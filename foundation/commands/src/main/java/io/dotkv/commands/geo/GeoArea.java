package io.dotkv.commands.geo;

import java.util.List;
import java.util.stream.Stream;

/** The part of the Earth in which a search looks. */
sealed interface GeoArea {

    /** Distances are measured from here. */
    GeoPoint center();

    /** About how far the area reaches from its center. */
    double reachMeters();

    Extent extent();

    boolean contains(GeoPoint point);

    /** The edges of a rectangle on the map, in degrees. */
    record Extent(double west, double east, double south, double north) {

        /**
         * The rectangle around a center. Its width is converted to degrees at the edge that is nearer to a pole, where
         * a meter spans the most degrees.
         */
        static Extent around(GeoPoint center, double eastMeters, double northMeters) {
            double north = Math.toDegrees(northMeters / GeoPoint.EARTH_RADIUS_METERS);
            double narrowing = StrictMath.cos(Math.toRadians(Math.min(90, Math.abs(center.latitude()) + north)));
            double east = Math.toDegrees(eastMeters / GeoPoint.EARTH_RADIUS_METERS / narrowing);
            return new Extent(
                    center.longitude() - east,
                    center.longitude() + east,
                    center.latitude() - north,
                    center.latitude() + north);
        }

        /** Whether this rectangle reaches the edge of {@code other} in a direction. Each offset is -1, 0 or 1. */
        boolean leaves(Extent other, int eastward, int northward) {
            return (eastward == 0 || (eastward > 0 ? east >= other.east : west <= other.west))
                    && (northward == 0 || (northward > 0 ? north >= other.north : south <= other.south));
        }
    }

    record Circle(GeoPoint center, double reachMeters) implements GeoArea {

        @Override
        public Extent extent() {
            return Extent.around(center, reachMeters, reachMeters);
        }

        @Override
        public boolean contains(GeoPoint point) {
            return center.metersTo(point) <= reachMeters;
        }
    }

    record Rectangle(GeoPoint center, double widthMeters, double heightMeters) implements GeoArea {

        @Override
        public double reachMeters() {
            return StrictMath.hypot(widthMeters, heightMeters) / 2;
        }

        @Override
        public Extent extent() {
            return Extent.around(center, widthMeters / 2, heightMeters / 2);
        }

        @Override
        public boolean contains(GeoPoint point) {
            GeoPoint corner = new GeoPoint(center.longitude(), point.latitude());
            return corner.metersTo(center) <= heightMeters / 2 && point.metersTo(corner) <= widthMeters / 2;
        }
    }

    /**
     * A polygon whose edges are straight lines in longitude and latitude. Its center lies in the mean direction of its
     * vertices, as seen from the center of the Earth.
     */
    record Polygon(GeoPoint center, List<GeoPoint> vertices) implements GeoArea {

        static Polygon of(List<GeoPoint> vertices) {
            double x = 0;
            double y = 0;
            double z = 0;
            for (GeoPoint vertex : vertices) {
                double fromAxis = StrictMath.cos(Math.toRadians(vertex.latitude()));
                x += fromAxis * StrictMath.cos(Math.toRadians(vertex.longitude()));
                y += fromAxis * StrictMath.sin(Math.toRadians(vertex.longitude()));
                z += StrictMath.sin(Math.toRadians(vertex.latitude()));
            }
            double latitude = StrictMath.atan2(z, StrictMath.hypot(x, y));
            return new Polygon(
                    new GeoPoint(Math.toDegrees(StrictMath.atan2(y, x)), Math.toDegrees(latitude)), vertices);
        }

        @Override
        public double reachMeters() {
            Extent extent = extent();
            return Stream.of(extent.west(), extent.east())
                    .flatMap(side -> Stream.of(new GeoPoint(side, extent.south()), new GeoPoint(side, extent.north())))
                    .mapToDouble(center::metersTo)
                    .max()
                    .orElseThrow();
        }

        @Override
        public Extent extent() {
            var longitudes = vertices.stream().mapToDouble(GeoPoint::longitude).summaryStatistics();
            var latitudes = vertices.stream().mapToDouble(GeoPoint::latitude).summaryStatistics();
            return new Extent(longitudes.getMin(), longitudes.getMax(), latitudes.getMin(), latitudes.getMax());
        }

        /** A point is inside if an odd number of edges pass to its east. */
        @Override
        public boolean contains(GeoPoint point) {
            int crossings = 0;
            GeoPoint from = vertices.getLast();
            for (GeoPoint to : vertices) {
                if ((from.latitude() > point.latitude()) != (to.latitude() > point.latitude())) {
                    double part = (point.latitude() - from.latitude()) / (to.latitude() - from.latitude());
                    crossings +=
                            from.longitude() + part * (to.longitude() - from.longitude()) > point.longitude() ? 1 : 0;
                }
                from = to;
            }
            return crossings % 2 == 1;
        }
    }
}
