package io.dotkv.client.data;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;

/** JSON in UTF-8. */
final class JsonCodec<T> implements Codec<T> {
    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            // STRICT refuses the escape of half a surrogate pair, which is valid JSON that other languages write.
            .setStrictness(Strictness.LEGACY_STRICT)
            // As doubles, the numbers of a map would change when it is written back.
            .setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER)
            .create();

    private final Class<T> type;

    JsonCodec(Class<T> type) {
        this.type = type;
    }

    @Override
    public Bytes encode(T value) {
        try {
            String json = GSON.toJson(value);
            if (json.equals("null")) {
                throw new IllegalArgumentException("the JSON of this value is null, which could not be read back");
            }
            return Bytes.of(json);
        } catch (JsonParseException unfit) {
            throw new IllegalArgumentException(type.getName() + " cannot be written as JSON", unfit);
        }
    }

    @Override
    public T decode(Bytes bytes) {
        T value;
        try {
            value = GSON.fromJson(Codec.text().decode(bytes), type);
        } catch (JsonParseException unfit) {
            throw new IllegalArgumentException("the stored value is not the JSON of a " + type.getName(), unfit);
        }
        if (value == null) {
            throw new IllegalArgumentException("the stored value is empty or null, not a " + type.getName());
        }
        return value;
    }
}
