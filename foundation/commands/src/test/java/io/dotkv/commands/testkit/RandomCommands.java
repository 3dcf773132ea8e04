package io.dotkv.commands.testkit;

import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Seeded commands on a few keys. Collections grow to some hundred elements and shrink again. Some commands have a key
 * of another kind, and some have words that are wrong, missing or too many. No key expires within days, unless at once.
 */
public final class RandomCommands {

    private static final List<String> KINDS = List.of("string", "hash", "set", "zset", "list");
    private static final List<String> BAD_WORDS = List.of(
            "",
            "x",
            "nx",
            "0",
            "-1",
            "1.5",
            "+1",
            "01",
            " 1",
            "1 ",
            "nan",
            "(",
            "1e999",
            "1e-99999",
            "9223372036854775807",
            "-9223372036854775808",
            "9223372036854775808");

    private final RandomSource random;
    private final String prefix;
    private final List<String> forms;
    private int streamMillis;

    /**
     * @param prefix of all keys
     * @param forms of {@link CommandForms}
     */
    public RandomCommands(RandomSource random, String prefix, List<String> forms) {
        this.random = random;
        this.prefix = prefix;
        this.forms = forms;
    }

    /** All keys that commands name. */
    public List<String> keys() {
        return Stream.concat(
                        KINDS.stream().flatMap(kind -> Stream.of(kind + 0, kind + 1)),
                        Stream.of("stream0", "stream1", "hll0", "hll1", "geo0", "geo1", "lex"))
                .map(name -> prefix + name)
                .toList();
    }

    /** The words of the next command. */
    public List<String> next() {
        String form = oneOf(forms);
        List<String> words = new ArrayList<>();
        for (String part : form.replace("=", "").split(" ", -1)) {
            List<String> choices = List.of(part.replaceAll("[?+]$", "").split("\\|", -1));
            for (int left = timesOf(part); left > 0; left--) {
                Stream.of(oneOf(choices).split(",", -1)).map(this::word).forEach(words::add);
            }
        }
        if (!form.startsWith("=") && random.nextInt(8) == 0) {
            spoil(words);
        }
        return words;
    }

    private int timesOf(String part) {
        if (part.endsWith("+")) {
            return 1 + random.nextInt(random.nextInt(3) == 0 ? 150 : 3);
        }
        return part.endsWith("?") ? random.nextInt(2) : 1;
    }

    /** Keys stay as they are, and no bad word becomes one. */
    private void spoil(List<String> words) {
        int at = 1 + random.nextInt(words.size());
        if (at < words.size() && random.nextInt(4) == 0) {
            words.subList(at, words.size()).clear();
        } else if (at == words.size() && !words.getLast().startsWith(prefix)) {
            words.add(oneOf(BAD_WORDS));
        } else if (at < words.size() && !words.get(at).startsWith(prefix)) {
            String bad = oneOf(BAD_WORDS);
            // Valkey would let this count overflow to a negative number at the next entry.
            boolean overflows = words.get(at - 1).equals("entriesadded") && bad.equals(Long.toString(Long.MAX_VALUE));
            words.set(at, overflows ? "-1" : bad);
        }
    }

    private String word(String form) {
        return switch (form) {
            // Ranges of names are defined only where all scores are equal, so this key takes no other commands.
            case "@lex" -> prefix + "lex";
            // Valkey caches a count in the bytes of a HyperLogLog, and not every score is a place.
            case "@hll", "@geo" -> prefix + form.substring(1) + random.nextInt(2);
            case "@any" -> prefix + oneOf(KINDS) + random.nextInt(2);
            case "$name" -> name();
            case "$item" -> "i" + random.nextInt(random.nextInt(2) == 0 ? 4 : 40);
            case "$text" ->
                word(oneOf("$integer", "$integer", "$float", "$item", "", "grüße\r\n\0", "long ".repeat(60)));
            case "$count" -> Integer.toString(random.nextInt(random.nextInt(4) == 0 ? 120 : 5));
            case "$index" ->
                Integer.toString(random.nextInt(3) == 0 ? random.nextInt(300) - 150 : random.nextInt(12) - 6);
            case "$integer" -> word(oneOf("$index", "$index", "$index", "9223372036854775800", "-9223372036854775800"));
            case "$float" -> word(oneOf("$index", "0.1", "-2.25", "1000.1", "5e3", ".5", "3.", "1e-19", "1e25", "inf"));
            case "$score" ->
                random.nextInt(8) == 0
                        ? oneOf("inf", "-inf", "+Infinity", "0.1", "1e30", "-1e-7", "0.00001", "123456789012345678")
                        : Double.toString((random.nextInt(80) - 40) / 4.0);
            case "$bound" -> oneOf("", "(") + word(oneOf("$score", "$score", "$score", "-inf", "+inf"));
            case "$lex" -> random.nextInt(4) == 0 ? oneOf("-", "+") : oneOf("[", "(") + name();
            case "$newId" -> ++streamMillis + oneOf("", "-0", "-0", "-*", "-1");
            case "$id" -> Math.max(0, streamMillis - random.nextInt(12)) + oneOf("", "", "-0", "-1");
            case "$idBound" -> oneOf("", "(") + word("$id");
            case "$glob" ->
                oneOf("*", "m1*", "*1", "m?", "m[1-3]*", "m[^1]?", "*1*2*", "\\m1", "m[3-1", "m[]", "m[\\1]", "");
            case "$seconds" -> oneOf("1000000", "2000000", "3000000", "-5");
            case "$millis" -> word("$seconds") + "000";
            case "$at" -> oneOf("4102444800", "4102444801", "4202444800", "1000");
            case "$atMillis" -> word("$at") + oneOf("000", "499", "500");
            default -> form.startsWith("@") ? key(form.substring(1)) : ValueForms.word(form, random);
        };
    }

    private String key(String kind) {
        return random.nextInt(30) == 0 ? word("@any") : prefix + kind + random.nextInt(2);
    }

    private String name() {
        return random.nextInt(50) == 0 ? oneOf("", "ä\0", "7") : "m" + random.nextInt(random.nextInt(2) == 0 ? 8 : 200);
    }

    private String oneOf(String... choices) {
        return oneOf(List.of(choices));
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
