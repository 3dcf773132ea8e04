package io.dotkv.commands.testkit;

import io.dotkv.kernel.ports.RandomSource;

/** The {@linkplain CommandForms forms} for bits, HyperLogLogs and places. */
final class ValueForms {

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

    private ValueForms() {}

    private static String expanded(String forms) {
        return forms.replace("OPTIONS", SEARCH_OPTIONS).replace("DETAILS", DETAILS);
    }

    /** Draws a word of these forms. Any other stands for itself. */
    static String word(String form, RandomSource random) {
        return switch (form) {
            case "$width" ->
                (random.nextInt(2) == 0 ? "i" : "u") + (1 + random.nextInt(random.nextInt(2) == 0 ? 8 : 64));
            case "$longitude" -> Double.toString(random.nextInt(300_000) / 1e4 - 5);
            case "$latitude" -> Double.toString(random.nextInt(300_000) / 1e4 + 30);
            case "$distance" -> Integer.toString(random.nextInt(1_000));
            default -> form;
        };
    }
}
