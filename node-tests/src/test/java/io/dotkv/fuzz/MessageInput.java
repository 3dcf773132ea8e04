package io.dotkv.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a message of any type from the fuzzer's bytes. Most mutations of the wire format would only test the protobuf
 * parser, so the bytes are edits of an empty or a plausible message: a field number and a value, or the number plus 128
 * to clear the field. A number that the message does not have ends it.
 */
final class MessageInput {
    private static final int MAX_DEPTH = 40;
    private static final String ID = "0123456789abcdef".repeat(2);
    private static final List<String> TEXTS = List.of("n1", "n2", ID, "localhost:1", "{a}b", "x".repeat(4097));
    private static final long[] NUMBERS = {
        -1, 65_535, 65_536, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE - 1, Long.MAX_VALUE, Long.MIN_VALUE
    };
    private static final Map<Descriptor, Message> PLAUSIBLE = new HashMap<>();

    private final byte[] input;
    private int position;
    private int depth;

    MessageInput(byte[] input) {
        this.input = input;
    }

    int next() {
        return position < input.length ? input[position++] & 0xff : 0;
    }

    Message message(Message type) {
        Message.Builder message = (next() % 2 == 0 ? plausible(type) : type).toBuilder();
        depth++;
        while (depth < MAX_DEPTH) {
            int edit = next();
            // Small numbers are more likely.
            FieldDescriptor field = type.getDescriptorForType().findFieldByNumber(edit & (edit % 128 < 64 ? 63 : 7));
            if (field == null) {
                break;
            } else if (edit >= 128) {
                message.clearField(field);
            } else if (field.isRepeated()) {
                message.addRepeatedField(field, value(message, field));
            } else {
                message.setField(field, value(message, field));
            }
        }
        depth--;
        return message.build();
    }

    private Object value(Message.Builder message, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> (int) number();
            case LONG -> number();
            case FLOAT -> Float.intBitsToFloat((int) number());
            case DOUBLE -> Double.longBitsToDouble(number());
            case BOOLEAN -> next() % 2 == 1;
            case STRING -> bytes().toStringUtf8();
            case BYTE_STRING -> bytes();
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(next() % 32);
            case MESSAGE -> message(message.newBuilderForField(field).getDefaultInstanceForType());
        };
    }

    private long number() {
        int first = next();
        if (first < 224) {
            return first < 128 ? first : NUMBERS[first % NUMBERS.length];
        }
        long number = 0;
        for (int index = 0; index <= first % 8; index++) {
            number |= (long) next() << (8 * index);
        }
        return number;
    }

    private ByteString bytes() {
        int first = next();
        if (first >= 128) {
            return ByteString.copyFromUtf8(TEXTS.get(first % TEXTS.size()));
        }
        int length = Math.min(first, input.length - position);
        position += length;
        return ByteString.copyFrom(input, position - length, length);
    }

    private static Message plausible(Message type) {
        // The empty message ends the recursion of a type that contains itself.
        Message known = PLAUSIBLE.putIfAbsent(type.getDescriptorForType(), type);
        if (known != null) {
            return known;
        }
        Message.Builder message = type.newBuilderForType();
        for (FieldDescriptor field : type.getDescriptorForType().getFields()) {
            var choice = field.getRealContainingOneof();
            if (!field.isRepeated() && (choice == null || !message.hasOneof(choice))) {
                message.setField(
                        field,
                        switch (field.getJavaType()) {
                            case STRING -> field.getFullName().contains("ddress") ? "localhost:1" : ID;
                            case MESSAGE ->
                                plausible(message.newBuilderForField(field).getDefaultInstanceForType());
                            case INT, LONG, FLOAT, DOUBLE, BOOLEAN, BYTE_STRING, ENUM ->
                                new MessageInput(new byte[] {1, 'k'}).value(message, field);
                        });
            }
        }
        PLAUSIBLE.put(type.getDescriptorForType(), message.build());
        return message.build();
    }
}
