package io.dotkv.http.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/**
 * Escapes can make text six times as long in JSON. A large answer has such values as bytes, which take a third more.
 */
final class EscapedValues {

    private static final int SMALL_ANSWER_BYTES = 4 << 20;

    private EscapedValues() {}

    static Message shortened(Message answer) {
        return answer.getSerializedSize() <= SMALL_ANSWER_BYTES ? answer : shorten(answer);
    }

    private static Message shorten(Message message) {
        Message.Builder shorter = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            FieldDescriptor raw = field.getName().equals("value")
                    ? message.getDescriptorForType().findFieldByName("raw_value")
                    : null;
            if (raw != null && value instanceof String text && isLongerThanBase64(text)) {
                shorter.setField(raw, ByteString.copyFromUtf8(text));
            } else if (value instanceof Message inner) {
                shorter.setField(field, shorten(inner));
            } else if (value instanceof List<?> items && field.getType() == FieldDescriptor.Type.MESSAGE) {
                shorter.setField(
                        field,
                        items.stream().map(item -> shorten((Message) item)).toList());
            }
        });
        return shorter.build();
    }

    private static boolean isLongerThanBase64(String text) {
        long escapes = text.chars()
                .map(each -> "\"\\\n\r\t".indexOf(each) >= 0 ? 1 : each < ' ' || "<>&='".indexOf(each) >= 0 ? 5 : 0)
                .asLongStream()
                .sum();
        return escapes > text.length() / 3;
    }
}
