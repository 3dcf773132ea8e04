package io.dotkv.transfer.csv;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Keeps a spreadsheet from running a cell as a formula, by an apostrophe in front of it. A formula behind apostrophes
 * gets one more, so that {@link #unescaped} is the exact inverse of {@link #escaped}. Numbers with a sign stay numbers.
 */
final class Formulas {
    private static final int LONGEST_NUMBER = 64;
    private static final Pattern NUMBER = Pattern.compile("[-+][0-9]+([.,][0-9]+)?([eE][-+]?[0-9]+)?");

    private Formulas() {}

    /** The same array where nothing is changed. */
    static byte[] escaped(byte[] cell) {
        if (!isFormula(cell)) {
            return cell;
        }
        byte[] escaped = new byte[cell.length + 1];
        escaped[0] = '\'';
        System.arraycopy(cell, 0, escaped, 1, cell.length);
        return escaped;
    }

    /** The same array where nothing is changed. */
    static byte[] unescaped(byte[] cell) {
        return isFormula(cell) && cell[0] == '\'' ? Arrays.copyOfRange(cell, 1, cell.length) : cell;
    }

    private static boolean isFormula(byte[] cell) {
        int at = 0;
        while (at < cell.length && cell[at] == '\'') {
            at++;
        }
        while (at < cell.length && cell[at] >= 0 && cell[at] <= ' ') {
            at++;
        }
        int rest = cell.length - at;
        return rest > 0
                && "=+-@".indexOf(cell[at]) >= 0
                && !(rest <= LONGEST_NUMBER
                        && NUMBER.matcher(new String(cell, at, rest, StandardCharsets.ISO_8859_1))
                                .matches());
    }
}
