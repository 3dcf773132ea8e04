package io.dotkv.cli.option;

import com.google.common.primitives.Ints;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.DatabaseCodec;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option that selects one of the numbered databases. */
public final class DatabaseOption {
    @Option(
            names = "--database",
            paramLabel = "NUMBER",
            converter = InRange.class,
            description = "The database, 0 to 15, as Redis clients select it. It never holds strict keys. Default: 0.")
    private int number;

    /** Parses the number of a database. */
    public static final class InRange implements CommandLine.ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            Integer number = Ints.tryParse(text);
            if (number == null || number < 0 || number >= DatabaseCodec.COUNT) {
                throw new CommandLine.TypeConversionException("a database is 0 to 15, not " + DisplayText.line(text));
            }
            return number;
        }
    }

    public int number() {
        return number;
    }

    /** The codec of its keys. */
    public Codec<Bytes> keys() {
        return Codec.binary().inDatabase(number);
    }
}
