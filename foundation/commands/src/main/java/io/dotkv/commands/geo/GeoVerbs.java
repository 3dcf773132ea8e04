package io.dotkv.commands.geo;

import static io.dotkv.commands.Behavior.FEEDS;
import static io.dotkv.commands.EventClass.ZSET;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.commands.set.ScoreVerbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The verbs for a sorted set whose scores are {@linkplain GeoPoint positions}. Verbs whose names begin with a dot are
 * internal. They do the search of a command such as {@code GEOSEARCHSTORE}, and their caller stores the result in the
 * destination key. They reply with each member's name and encoded score.
 */
public final class GeoVerbs {

    public static final List<Verb> ALL = List.of(
            writer("geoadd", -5, FEEDS, ZSET.event("zadd"), GeoVerbs::add),
            reader("geodist", -4, GeoVerbs::distance),
            lookup("geopos", GeoPoint::reply, Reply.NIL_ARRAY),
            lookup("geohash", point -> Reply.text(point.geohash()), Reply.NIL),
            search("georadius_ro", -6),
            search("georadiusbymember_ro", -5),
            search("geosearch", -7),
            search(".georadius", -6),
            search(".georadiusbymember", -5),
            search(".geosearch", -7));

    private static final List<String> ADD_OPTIONS = List.of("nx", "xx", "ch");

    private GeoVerbs() {}

    private static Reply add(List<Bytes> words, Slot slot) {
        List<String> options = words.stream()
                .map(Argument::option)
                .takeWhile(ADD_OPTIONS::contains)
                .toList();
        if ((words.size() - options.size()) % 3 != 0 || (options.contains("nx") && options.contains("xx"))) {
            throw CommandException.syntax();
        }
        List<Bytes> scored = new ArrayList<>(words.subList(0, options.size()));
        for (int at = options.size(); at < words.size(); at += 3) {
            scored.add(
                    Argument.of(GeoPoint.parse(words.get(at), words.get(at + 1)).score()));
            scored.add(words.get(at + 2));
        }
        return ScoreVerbs.add(scored, slot);
    }

    private static Reply distance(List<Bytes> words, Slot slot) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        double unitMeters = words.size() == 3 ? GeoQuery.metersOf(words.get(2)) : 1;
        SlotElements places = ScoreVerbs.sorted(slot);
        Element from = places.get(words.get(0));
        Element to = places.get(words.get(1));
        return from == null || to == null
                ? Reply.NIL
                : GeoPoint.replyOfDistance(GeoPoint.of(from).metersTo(GeoPoint.of(to)) / unitMeters);
    }

    private static Verb lookup(String name, Function<GeoPoint, Reply> shown, Reply absent) {
        return reader(name, -2, (names, slot) -> {
            SlotElements places = ScoreVerbs.sorted(slot);
            ReplyItems items = new ReplyItems().expect(2L * names.size());
            for (Bytes each : names) {
                Element member = places.get(each);
                items.add(member == null ? absent : shown.apply(GeoPoint.of(member)));
            }
            return items.array();
        });
    }

    private static Verb search(String name, int arity) {
        return reader(name, arity, (words, slot) -> {
            SlotElements places = ScoreVerbs.sorted(slot);
            return new GeoSearch(new GeoQuery(name, words, places.exists(), places::get)).in(places);
        });
    }
}
