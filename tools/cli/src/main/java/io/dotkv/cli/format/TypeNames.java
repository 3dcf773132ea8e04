package io.dotkv.cli.format;

import io.dotkv.client.data.DataType;
import java.util.Collection;
import java.util.List;

/** The names that data types have in the API. */
public final class TypeNames {
    /** The stream is the one type of the API for which {@link DataType} has no constant of its own. */
    public static final DataType STREAM = DataType.UNKNOWN;

    private TypeNames() {}

    public static String of(DataType type) {
        return type == STREAM ? "STREAM" : type.name();
    }

    public static List<String> of(Collection<DataType> types) {
        return types.stream().map(TypeNames::of).toList();
    }
}
