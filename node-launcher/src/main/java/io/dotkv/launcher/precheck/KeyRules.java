package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.commands.Allowance;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.transfer.redis.KeySize;
import java.util.Optional;
import java.util.stream.Stream;

/** Holds a key of Redis against the limits that no option lifts. */
final class KeyRules {

    static final int MAX_KEY_BYTES = Key.MAX_STRICT_BYTES;
    static final int MAX_VALUE_BYTES = 16 << 20;

    private KeyRules() {}

    /** Returns the kind of a key that can move. */
    static Optional<Kind> judge(KeySize key, Findings obstacles, Findings notes) {
        Optional<Kind> kind = Stream.of(Kind.values())
                .filter(each -> each.typeName().equals(key.type()))
                .findAny();
        if (key.key().isEmpty() || key.key().size() > MAX_KEY_BYTES) {
            obstacles.add(
                    Topic.KEY_NAME,
                    key,
                    "has a name of " + bytes(key.key().size()) + ", and DotKV takes 1 to " + bytes(MAX_KEY_BYTES)
                            + ".");
        } else if (kind.isEmpty()) {
            obstacles.add(Topic.TYPE, key, "has the type " + key.type() + ", which DotKV lacks.");
        } else if (kind.get() == Kind.STRING && key.longestValue() > PagedString.MAX_BYTES) {
            obstacles.add(Topic.SIZE, key, "is a string of more than 512 MiB, which no node takes.");
        } else if (kind.get() == Kind.STRING && key.longestValue() > MAX_VALUE_BYTES) {
            notes.add(
                    Topic.SIZE,
                    key,
                    "is a string of " + DisplayText.size(key.longestValue())
                            + ". An import copies it, but it is too long for SET, DUMP, RESTORE and RedisShake.");
            return kind;
        } else if (key.longestValue() > MAX_VALUE_BYTES) {
            obstacles.add(Topic.SIZE, key, "holds more than 16 MiB in one piece, which no node takes.");
        } else if (kind.get().hasNames() && key.longestName() > kind.get().maxNameBytes()) {
            obstacles.add(
                    Topic.SIZE,
                    key,
                    "has a member or field of " + bytes(key.longestName()) + ", and DotKV takes "
                            + bytes(kind.get().maxNameBytes()) + ".");
        } else {
            if (key.elements() > Allowance.MAX_ITEMS || key.bytes() > Allowance.MAX_BYTES) {
                notes.add(
                        Topic.SIZE,
                        key,
                        "has " + DisplayText.count(key.elements(), "element", "elements") + " with "
                                + DisplayText.size(key.bytes())
                                + ". That may be too much for DUMP, RESTORE or one reply.");
            }
            return kind;
        }
        return Optional.empty();
    }

    private static String bytes(long count) {
        return DisplayText.count(count, "byte", "bytes");
    }
}
