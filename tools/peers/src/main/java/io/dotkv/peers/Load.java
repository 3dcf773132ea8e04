package io.dotkv.peers;

import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * What to send, where, and for how long.
 *
 * @param ports the ports of the nodes on 127.0.0.1
 * @param spread {@code zipfian}, {@code uniform}, or {@code each}: every key once, however long that takes
 */
record Load(
        String protocol,
        List<Integer> ports,
        int readPercent,
        int inFlight,
        String spread,
        int keys,
        int valueBytes,
        long millis) {

    /** Parses words of the form {@code name=value}. */
    static Load parse(String line) {
        Properties words = new Properties();
        for (String word : line.split(" ")) {
            String[] parts = word.split("=", 2);
            words.setProperty(parts[0], parts[1]);
        }
        return new Load(
                words.getProperty("protocol"),
                Arrays.stream(words.getProperty("ports").split(","))
                        .map(Integer::valueOf)
                        .toList(),
                Integer.parseInt(words.getProperty("read_percent")),
                Integer.parseInt(words.getProperty("in_flight")),
                words.getProperty("spread"),
                Integer.parseInt(words.getProperty("keys")),
                Integer.parseInt(words.getProperty("value_bytes")),
                Long.parseLong(words.getProperty("millis")));
    }
}
