package io.dotkv.commands.testkit;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.types.PagedString;
import java.util.List;

/** The {@linkplain CommandForms forms} for bits, HyperLogLogs and places. */
public final class ValueForms {

    private static final String SEARCH_OPTIONS = "asc|desc? count,$count|count,3,any?";
    private static final String DETAILS = "withdist? withcoord? withhash?";

    static final String ONE_KEY = expanded("""
            bitpos @string 0|1 $index|$index,$index|$index,$index,bit|$index,$index,byte?
            bitfield @string overflow,wrap|overflow,sat|overflow,fail? set|incrby $width $count|#2 $index get,$width,$count?
            bitfield @string overflow,sat|overflow,fail? incrby,$width,$count,$integer|set,u63,$count,$integer+
            bitfield_ro|bitfield @string get,$width,$count|get,$width,#1|set,u8,0,1?
            pfadd @hll $name|$longitude+
            =pfcount @hll|@hll|@any
            geoadd @geo nx|xx|ch? $longitude,$latitude,$name+
            geopos|geohash @geo $name $name?
            geodist @geo $name $name m|km|ft|mi?
            georadius_ro @geo $longitude $latitude $distance km|mi OPTIONS DETAILS
            georadiusbymember_ro @geo m1|m2 $distance km|ft OPTIONS DETAILS
            geosearch @geo frommember,m1|fromlonlat,$longitude,$latitude byradius|bybox,$distance $distance km OPTIONS DETAILS
            geosearch @geo bypolygon 3|4,$longitude,$latitude $longitude,$latitude,$longitude,$latitude,12,45 OPTIONS DETAILS
            """);

    static final String SEVERAL_KEYS = expanded("""
            =bitop and|or|xor|not @string @string @string?
            =pfcount|pfmerge @hll @hll @any?
            georadius @geo $longitude $latitude $distance km OPTIONS DETAILS
            =georadiusbymember @geo m1 $distance km OPTIONS store,@geo|withdist
            geosearchstore @geo @geo fromlonlat $longitude $latitude byradius $distance km OPTIONS
            """);

    /** For strings of many pages, with offsets around their borders. */
    public static final List<String> LONG_STRINGS = """
            =setbit @string $bitOffset 0|1
            =setbit @string $bitOffset 0|1
            getbit @string $bitOffset
            =setrange @string $offset $text
            =append|append|set @string $text
            =getrange @string $offset $offset|-1
            =bitcount @string $offset,$offset|$bitOffset,$bitOffset,bit?
            =bitpos @string 0|1 $offset|$offset,$offset|$bitOffset,$bitOffset,bit?
            =bitfield @string set,u1,$bitOffset,1|incrby,$width,$bitOffset,$index get,$width,$bitOffset
            =get|strlen|incr|ttl|getdel @string
            =expire @string 1000000
            =bitop and|or|xor @string @string @string
            =rename @string @string
            """.lines().toList();

    private ValueForms() {}

    private static String expanded(String forms) {
        return forms.replace("OPTIONS", SEARCH_OPTIONS).replace("DETAILS", DETAILS);
    }

    /** Draws a word of these forms. Any other stands for itself. */
    static String word(String form, RandomSource random) {
        return switch (form) {
            case "$offset" -> Integer.toString(nearBorder(random));
            case "$bitOffset" -> Integer.toString(8 * nearBorder(random) + random.nextInt(8));
            case "$width" ->
                (random.nextInt(2) == 0 ? "i" : "u") + (1 + random.nextInt(random.nextInt(2) == 0 ? 8 : 64));
            case "$longitude" -> Double.toString(random.nextInt(300_000) / 1e4 - 5);
            case "$latitude" -> Double.toString(random.nextInt(300_000) / 1e4 + 30);
            case "$distance" -> Integer.toString(random.nextInt(1_000));
            default -> form;
        };
    }

    private static int nearBorder(RandomSource random) {
        int page = random.nextInt(random.nextInt(4) == 0 ? 24 : 3);
        return Math.max(0, page * PagedString.PAGE_BYTES + random.nextInt(8) - 4);
    }
}
