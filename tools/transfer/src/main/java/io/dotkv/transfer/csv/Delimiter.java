package io.dotkv.transfer.csv;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads and writes the value of {@code --delimiter}. */
final class Delimiter implements ITypeConverter<Byte> {
    static final String CHOICES = "comma, semicolon, tab, or a punctuation character";

    @Override
    public Byte convert(String text) {
        String character = switch (text.toLowerCase(Locale.ROOT)) {
            case "comma" -> ",";
            case "semicolon" -> ";";
            case "tab", "\\t" -> "\t";
            default -> text;
        };
        if (!character.matches("[\t\\p{Punct}&&[^\"']]")) {
            throw new TypeConversionException(
                    "'" + text + "' is no delimiter; give " + CHOICES + " other than a quote");
        }
        return (byte) character.charAt(0);
    }

    /** As it is typed in a shell. */
    static String name(byte delimiter) {
        return switch (delimiter) {
            case ',' -> "comma";
            case ';' -> "semicolon";
            case '\t' -> "tab";
            default -> "'" + (char) delimiter + "'";
        };
    }
}
