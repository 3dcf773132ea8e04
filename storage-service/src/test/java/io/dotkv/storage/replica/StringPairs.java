package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.types.PagedString;
import java.util.Arrays;
import java.util.List;

/**
 * Two concurrent commands on a string of any length and form, and what the laws of {@link PagedString} make of them.
 */
final class StringPairs {
    private static final int PAGE = PagedString.PAGE_BYTES;
    private static final int SHORT_BYTES = 16 << 10;

    private enum Effect {
        NONE,
        DELETE,
        WHOLE,
        BITS,
        BYTES
    }

    /** A command with what it makes of the string alone. It writes the bytes from one offset to before another. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Side(String line, Effect effect, byte[] result, int from, int to) {
        boolean writes(int page) {
            return from / PAGE <= page && page <= (to - 1) / PAGE;
        }
    }

    private final RandomSource random;
    private final CommandedReplicas replicas;
    private byte[] before = new byte[0];
    private boolean isPaged;

    StringPairs(RandomSource random) {
        this.random = random;
        this.replicas = new CommandedReplicas(random);
    }

    void run() {
        for (int round = 0; round < 6; round++) {
            begin(replicas.hosts.getLast());
            int near = replicas.any(List.of(0, PAGE - 2, Math.max(0, before.length - 2), 2 * SHORT_BYTES));
            Side older = side(near);
            Side newer = side(near);
            unheard(replicas.hosts.get(0), older.line);
            unheard(replicas.hosts.get(1), newer.line);
            replicas.pullAll();
            String pair = (isPaged ? "paged " : "whole ") + before.length + ": " + older.line + " | " + newer.line;
            Bytes expected = Bytes.wrap(merged(older, newer));
            replicas.hosts.forEach(
                    host -> assertThat(replicas.string(host)).as(pair).isEqualTo(expected));
            if (random.nextInt(3) == 0) {
                replicas.rest();
                assertThat(replicas.string(replicas.hosts.getLast()))
                        .as("at rest, " + pair)
                        .isEqualTo(expected);
            }
        }
        unheard(replicas.any(replicas.hosts), random.nextInt(2) == 0 ? "del" : "expire 10");
        replicas.assertNothingIsLeft(Kind.STRING);
    }

    private void unheard(Host host, String line) {
        replicas.wallMillis += 100;
        replicas.runUnheard(host, CommandedReplicas.commandOf(line), new CommandId(random.nextLong(), 0));
    }

    private void begin(Host host) {
        int length = replicas.any(List.of(0, 5, PAGE, 3 * PAGE, SHORT_BYTES + PAGE));
        isPaged = length > 0 && random.nextInt(3) > 0;
        before = Bytes.utf8("b".repeat(length)).array();
        unheard(host, length == 0 ? "del" : "set " + "b".repeat(length));
        if (isPaged) {
            unheard(host, "setbit 7 1");
            before[0] = 'c';
        }
        replicas.pullAll();
    }

    private Side side(int near) {
        int at = near + random.nextInt(3);
        String text = Integer.toString(100 + random.nextInt(900));
        return switch (random.nextInt(8)) {
            case 0 -> new Side("del", before.length == 0 ? Effect.NONE : Effect.DELETE, new byte[0], 0, 0);
            case 1 -> new Side("set " + text, Effect.WHOLE, Bytes.utf8(text).array(), 0, 0);
            case 2 ->
                new Side(
                        "append " + text,
                        Effect.WHOLE,
                        patched(before.length, Bytes.utf8(text).array()),
                        0,
                        0);
            case 3, 4 -> {
                byte[] result = patched(at, Bytes.utf8(text).array());
                Effect effect = isPaged || result.length > SHORT_BYTES ? Effect.BYTES : Effect.WHOLE;
                yield new Side("setrange " + at + " " + text, effect, result, at, at + text.length());
            }
            default -> {
                int place = 1 + random.nextInt(3);
                int bit = random.nextInt(2);
                int mask = 0x80 >>> place;
                byte[] result = patched(at, new byte[] {(byte) ((byteAt(before, at) & ~mask) | (bit * mask))});
                Effect effect = Arrays.equals(result, before) ? Effect.NONE : Effect.BITS;
                yield new Side("setbit " + (8 * at + place) + " " + bit, effect, result, at, at + 1);
            }
        };
    }

    private byte[] patched(int offset, byte[] part) {
        byte[] result = Arrays.copyOf(before, Math.max(before.length, offset + part.length));
        System.arraycopy(part, 0, result, offset, part.length);
        return result;
    }

    private static byte byteAt(byte[] bytes, int at) {
        return at < bytes.length ? bytes[at] : 0;
    }

    private byte[] merged(Side older, Side newer) {
        if (older.effect == Effect.NONE || newer.effect == Effect.NONE) {
            return older.effect == Effect.NONE ? (newer.effect == Effect.NONE ? before : newer.result) : older.result;
        } else if (older.effect == Effect.DELETE || newer.effect == Effect.DELETE) {
            return survivor(older.effect == Effect.DELETE ? newer : older);
        } else if (older.effect == Effect.WHOLE || newer.effect == Effect.WHOLE) {
            // At an absent key, each side begins a string of its own.
            return newer.effect == Effect.WHOLE || before.length == 0 ? newer.result : older.result;
        }
        byte[] both = new byte[Math.max(older.result.length, newer.result.length)];
        for (int at = 0; at < both.length; at++) {
            int old = byteAt(before, at);
            int first = byteAt(older.result, at);
            int second = byteAt(newer.result, at);
            both[at] = (byte)
                    (newer.effect == Effect.BYTES && newer.writes(at / PAGE)
                            ? second
                            : older.effect == Effect.BYTES && older.writes(at / PAGE)
                                    ? first
                                    : old ^ ((old ^ first) | (old ^ second)));
        }
        return both;
    }

    /** What stays of a side after a concurrent delete: the pages that it has written. */
    private byte[] survivor(Side side) {
        byte[] left = side.result.clone();
        boolean hadRows = isPaged && before.length > PAGE;
        for (int at = 0; hadRows && side.effect != Effect.WHOLE && at < left.length; at++) {
            left[at] = side.writes(at / PAGE) ? left[at] : 0;
        }
        return left;
    }
}
