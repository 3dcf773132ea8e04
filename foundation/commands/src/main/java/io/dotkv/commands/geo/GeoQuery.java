package io.dotkv.commands.geo;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the arguments of a geo search, in Valkey's order of checks, so that both report the same error first. */
final class GeoQuery {

    /** How a command names its area. */
    private enum Syntax {
        /** The first arguments are a longitude, a latitude and a radius. */
        RADIUS,
        /** The first arguments are a member and a radius. */
        MEMBER_RADIUS,
        /** Options give both the center and the shape. */
        SEARCH;

        static Syntax of(String verb) {
            return switch (verb) {
                case "georadius_ro", ".georadius" -> RADIUS;
                case "georadiusbymember_ro", ".georadiusbymember" -> MEMBER_RADIUS;
                case "geosearch", ".geosearch" -> SEARCH;
                default -> throw new IllegalArgumentException("no geo search: " + verb);
            };
        }
    }

    /** What a reply tells beside the name of a member, in this order. */
    enum Detail {
        DISTANCE,
        SCORE,
        COORDINATES
    }

    private static final GeoPoint NOWHERE = new GeoPoint(0, 0);

    final EnumSet<Detail> details = EnumSet.noneOf(Detail.class);

    /** Whether the command stores the result under a destination key. */
    final boolean stores;

    double unitMeters = 1;
    boolean storesDistances;

    /** Whether the search ends as soon as it has {@link #count} matches. */
    boolean takesAny;

    @Nullable
    Bytes centerMember;

    private final Deque<Bytes> rest;
    private final boolean exists;
    private final Function<Bytes, @Nullable Element> members;
    private final Syntax syntax;
    private GeoPoint center = NOWHERE;
    private Function<GeoPoint, GeoArea> shape = at -> new GeoArea.Circle(at, 0);
    private String centerOption = "";
    private String shapeOption = "";
    private int direction;
    private long count;

    /**
     * @param verb the name of one of the searches of {@link GeoVerbs}
     * @param exists whether the sorted set exists
     * @param members finds a member by its name
     */
    GeoQuery(String verb, List<Bytes> words, boolean exists, Function<Bytes, @Nullable Element> members) {
        this.rest = new ArrayDeque<>(words);
        this.exists = exists;
        this.members = members;
        this.syntax = Syntax.of(verb);
        this.stores = verb.startsWith(".");
        if (syntax == Syntax.MEMBER_RADIUS && !exists) {
            IntStream.range(0, 3).forEach(_ -> rest.remove());
        } else if (syntax != Syntax.SEARCH) {
            center = syntax == Syntax.RADIUS ? readPoint() : readMember();
            readRadius();
        }
        while (!rest.isEmpty()) {
            readOption(Argument.option(rest.remove()));
        }
        check();
    }

    GeoArea area() {
        return shape.apply(center);
    }

    /**
     * 1 for the nearest first, -1 for the farthest first, 0 for the order in which the matches are found. A search that
     * stores needs an order only to choose among its matches.
     */
    int direction() {
        if (count > 0 && !takesAny) {
            return direction == 0 ? 1 : direction;
        }
        return stores ? 0 : direction;
    }

    /** The most matches of the result. */
    long count() {
        return count > 0 ? count : Long.MAX_VALUE;
    }

    /** With how many items each match counts against the allowance of a reply. */
    long itemsOfMatch() {
        return stores ? 2 : 1 + 2L * details.size();
    }

    private void readOption(String option) {
        switch (option) {
            case "withdist" -> details.add(Detail.DISTANCE);
            case "withhash" -> details.add(Detail.SCORE);
            case "withcoord" -> details.add(Detail.COORDINATES);
            case "any" -> takesAny = true;
            case "asc" -> direction = 1;
            case "desc" -> direction = -1;
            case "count" -> {
                require(!rest.isEmpty());
                count = Argument.integer(rest.remove());
                CommandException.unless(count > 0, "ERR COUNT must be > 0");
            }
            case "store", "storedist" -> {
                storesDistances = option.equals("storedist");
                require(stores && (syntax == Syntax.SEARCH ? storesDistances : rest.poll() != null));
            }
            default -> readArea(option);
        }
    }

    private void readArea(String option) {
        switch (option) {
            case "frommember" -> {
                centerOption = chosen(centerOption, option, 1);
                center = readMember();
            }
            case "fromlonlat" -> {
                centerOption = chosen(centerOption, option, 2);
                center = readPoint();
            }
            case "byradius" -> {
                shapeOption = chosen(shapeOption, option, 2);
                readRadius();
            }
            case "bybox" -> {
                shapeOption = chosen(shapeOption, option, 3);
                readRectangle();
            }
            case "bypolygon" -> {
                centerOption = chosen(centerOption, option, 2);
                shapeOption = chosen(shapeOption, option, 2);
                readPolygon();
            }
            default -> throw CommandException.syntax();
        }
    }

    /** Checks that an option has enough words after it. An option may be repeated, but excludes its alternatives. */
    private String chosen(String before, String option, int words) {
        require(syntax == Syntax.SEARCH && rest.size() >= words && (before.isEmpty() || before.equals(option)));
        return option;
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw CommandException.syntax();
        }
    }

    private GeoPoint readPoint() {
        return GeoPoint.parse(rest.remove(), rest.remove());
    }

    private GeoPoint readMember() {
        Bytes name = rest.remove();
        centerMember = name;
        Element member = members.apply(name);
        if (member == null && exists) {
            throw new CommandException("ERR member " + Argument.shown(name) + " does not exist");
        }
        return member == null ? NOWHERE : GeoPoint.of(member);
    }

    private void readRadius() {
        double radius = Doubles.parse(rest.remove(), "ERR need numeric radius");
        CommandException.unless(radius >= 0, "ERR radius cannot be negative");
        unitMeters = metersOf(rest.remove());
        shape = at -> new GeoArea.Circle(at, radius * unitMeters);
    }

    private void readRectangle() {
        double width = Doubles.parse(rest.remove(), "ERR need numeric width");
        double height = Doubles.parse(rest.remove(), "ERR need numeric height");
        CommandException.unless(width >= 0 && height >= 0, "ERR height or width cannot be negative");
        unitMeters = metersOf(rest.remove());
        shape = at -> new GeoArea.Rectangle(at, width * unitMeters, height * unitMeters);
    }

    private void readPolygon() {
        long corners = Argument.asInteger(rest.remove()).orElse(Long.MAX_VALUE);
        CommandException.unless(corners == (int) corners, "ERR invalid number of vertices");
        CommandException.unless(
                corners >= 3 && corners <= rest.size() / 2, "ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
        List<GeoPoint> vertices =
                Stream.generate(this::readPoint).limit(corners).toList();
        shape = _ -> GeoArea.Polygon.of(vertices);
    }

    static double metersOf(Bytes unit) {
        return switch (Argument.option(unit)) {
            case "m" -> 1;
            case "km" -> 1_000;
            case "ft" -> 0.3048;
            case "mi" -> 1_609.34;
            default -> throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
        };
    }

    private void check() {
        if (stores && !details.isEmpty()) {
            throw new CommandException(
                    "ERR " + (syntax == Syntax.SEARCH ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                            + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
        if (syntax == Syntax.SEARCH && (centerOption.isEmpty() || shapeOption.isEmpty())) {
            throw new CommandException("ERR exactly one of "
                    + (centerOption.isEmpty() ? "FROMMEMBER or FROMLONLAT" : "BYRADIUS, BYBOX and BYPOLYGON")
                    + " can be specified for " + (stores ? "geosearchstore" : "geosearch"));
        }
        CommandException.unless(!takesAny || count > 0, "ERR the ANY argument requires COUNT argument");
    }
}
