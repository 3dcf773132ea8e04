package io.dotkv.cli.api;

import io.dotkv.client.data.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Locale;

/**
 * Formats stored bytes and arguments for people. Every command uses it. What a terminal would obey is caught once more
 * where it is written, by {@link io.dotkv.cli.api.EscapedOutput}, whoever wrote it.
 */
public final class DisplayText {
    private static final int KILO = 1000;

    private DisplayText() {}

    /** Clean UTF-8 without control characters as it is; otherwise base64, named as such. */
    public static String text(Bytes bytes) {
        return bytes.text()
                .filter(text -> text.codePoints()
                        .noneMatch(point -> Character.isISOControl(point) && point != '\n' && point != '\t'))
                .orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    /** The same, at most so many characters of it; what is cut off is counted. */
    public static String text(Bytes bytes, int room) {
        String text = text(bytes);
        if (text.length() <= room) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(room - 1)) ? room - 1 : room;
        return text.substring(0, end) + String.format(Locale.ROOT, "… (%,d bytes; --full shows all)", bytes.size());
    }

    /** The same on one line: line feeds and tabs are written as {@code \n} and {@code \t}. */
    public static String line(Bytes bytes) {
        return line(text(bytes));
    }

    public static String line(String text) {
        return text.replace("\n", "\\n").replace("\t", "\\t");
    }

    public static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS).toString();
    }

    public static String count(long number, String one, String many) {
        return number == 1 ? "1 " + one : String.format(Locale.ROOT, "%,d %s", number, many);
    }

    /** With separators of thousands. */
    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** A progress bar of so many characters between its brackets; empty if the total is 0. */
    public static String bar(int width, long done, long total) {
        if (total == 0) {
            return "";
        }
        int full = (int) Math.min(width, width * done / total);
        return "[" + "#".repeat(full) + " ".repeat(width - full) + "] ";
    }

    /** A time in one unit. */
    public static String span(long millis) {
        long seconds = millis / 1000;
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 120) {
            return minutes + " min";
        }
        long hours = minutes / 60;
        return hours < 48 ? hours + " h" : hours / 24 + " d";
    }

    /** A number of bytes in the unit that suits it. */
    public static String size(long bytes) {
        String[] units = {"B", "kB", "MB", "GB", "TB", "PB"};
        int unit = 0;
        double value = (double) bytes;
        while (value >= KILO && unit < units.length - 1) {
            value /= KILO;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, units[unit]);
    }
}
