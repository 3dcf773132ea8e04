package io.dotkv.cli.keys;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.proto.replication.v1.FieldChange;
import java.util.List;
import java.util.Locale;

/** The change of a data type in the arguments of a command. */
public record UpdateArguments(Type type, Action action, List<String> values) {
    public enum Type {
        COUNTER("add and reset"),
        /** A set in which an addition wins. */
        SET("add, remove and clear"),
        /** A set in which a removal wins. */
        REMOVE_WINS_SET("add, remove and clear"),
        /** A flag that is off until enabled. */
        FLAG("enable, disable and reset"),
        /** A flag that is on until disabled. */
        DISABLE_WINS_FLAG("enable, disable and reset"),
        /** A register that keeps concurrent values. */
        REGISTER("put and clear"),
        /** A register that shows the last write. */
        LAST_WRITE("put and clear"),
        MAP("remove and clear");

        private final String actions;

        Type(String actions) {
            this.actions = actions;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public enum Action {
        ADD,
        REMOVE,
        PUT,
        ENABLE,
        DISABLE,
        RESET,
        CLEAR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The change as a message: the type is the name of a field, and the action that of a field of its message.
     *
     * @throws IllegalArgumentException when the action does not fit the type, or the values do not fit the action
     */
    public FieldChange message() {
        FieldDescriptor ofType =
                FieldChange.getDescriptor().findFieldByName(type.name().toLowerCase(Locale.ROOT));
        FieldDescriptor ofAction =
                ofType.getMessageType().findFieldByName(action == Action.PUT ? "value" : action.toString());
        if (ofAction == null) {
            throw new IllegalArgumentException("a " + type + " takes " + type.actions + ", not " + action);
        }
        FieldChange.Builder change = FieldChange.newBuilder();
        change.getFieldBuilder(ofType).setField(ofAction, value(ofAction));
        return change.build();
    }

    private Object value(FieldDescriptor field) {
        if (field.isRepeated()) {
            return some();
        }
        if (field.getJavaType() == JavaType.LONG) {
            return amount();
        }
        if (field.getJavaType() == JavaType.BOOLEAN) {
            expect(0, 0);
            return true;
        }
        expect(1, 1);
        return values.getFirst();
    }

    private long amount() {
        expect(0, 1);
        if (values.isEmpty()) {
            return 1;
        }
        try {
            return Long.parseLong(values.getFirst());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + values.getFirst() + "\" is not a 64-bit integer", e);
        }
    }

    private List<String> some() {
        expect(1, Integer.MAX_VALUE);
        if (values.contains("")) {
            throw new IllegalArgumentException(
                    (type == Type.MAP ? "a field" : "an element") + " has 0 bytes; it has 1 to 4096");
        }
        return values;
    }

    private void expect(int least, int most) {
        if (values.size() < least || values.size() > most) {
            throw new IllegalArgumentException(type + " " + action + " takes "
                    + (most == 0
                            ? "nothing"
                            : least == most ? "one value" : least == 0 ? "at most one value" : "values")
                    + ", not " + DisplayText.count(values.size(), "value", "values"));
        }
    }
}
