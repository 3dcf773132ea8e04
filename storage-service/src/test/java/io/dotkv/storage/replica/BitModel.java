package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A bitmap on {@linkplain CommandedReplicas replicas} that each set and clear bits of their own, in shared pages. Some
 * commands are retried at another replica.
 */
final class BitModel {
    static final String BITS_STAY = "each bit is as its last change has left it";

    private static final int STEPS = 80;

    private final RandomSource random;
    private final BitFault fault;
    private final CommandedReplicas replicas;
    private final int[] pages;
    private byte[] expected = new byte[0];

    BitModel(RandomSource random, BitFault fault) {
        this.random = random;
        this.fault = fault;
        this.replicas = new CommandedReplicas(random);
        this.pages = replicas.any(List.of(new int[] {0}, new int[] {0, 0, 0, 0, 0, 1}, new int[] {0, 1, 7, 40}));
    }

    void run() {
        Host first = replicas.hosts.getFirst();
        begin(first);
        for (int step = 0; step < STEPS; step++) {
            replicas.wallMillis += random.nextInt(8) == 0 ? random.nextInt(5_000) : 0;
            Host host = replicas.any(replicas.hosts);
            switch (random.nextInt(8)) {
                case 0, 1, 2, 3 -> change(host);
                case 4 -> host.peer.settleDuplicates();
                default -> replicas.disturb(host);
            }
        }
        replicas.pullAll();
        replicas.hosts.forEach(host -> host.peer.settleDuplicates());
        replicas.rest();
        for (Host host : replicas.hosts) {
            assertThat(replicas.string(host)).as(BITS_STAY).isEqualTo(Bytes.wrap(expected));
        }
        end(replicas.any(replicas.hosts));
        replicas.assertNothingIsLeft(Kind.STRING);
    }

    /** The key is absent or has a whole value. The pages of an earlier string may not have been swept yet. */
    private void begin(Host host) {
        if (random.nextInt(2) == 0) {
            replicas.run(host, "setrange 0 " + "z".repeat(20_000));
            end(host);
        }
        if (random.nextInt(2) == 0) {
            String value = "v".repeat(1 + random.nextInt(random.nextInt(2) == 0 ? 20 : 5_000));
            expected = Bytes.utf8(value).array();
            replicas.run(host, "set " + value);
        }
        replicas.pullAll();
        replicas.wallMillis += 100;
    }

    private void end(Host host) {
        switch (random.nextInt(3)) {
            case 0 -> replicas.run(host, "del");
            case 1 -> replicas.run(host, "pexpire 1");
            default -> {
                // As a client of gRPC does it, which clears no pages.
                Row row = host.peer.row(CommandedReplicas.KEY);
                host.peer.mutate(CommandedReplicas.KEY, null, Optional.of(row.context()));
                host.write();
            }
        }
        replicas.wallMillis += 100;
    }

    private void change(Host host) {
        int page = pages[random.nextInt(pages.length)];
        int offset = 8 * PagedString.PAGE_BYTES * page + 3 * random.nextInt(4) + replicas.hosts.indexOf(host);
        int bit = random.nextInt(3) == 0 ? 0 : 1;

        String line = fault == BitFault.BITS_ARE_WRITTEN_AS_BYTES
                ? "bitfield incrby u8 0 0 set u1 " + offset + " " + bit
                : (random.nextInt(4) == 0 ? "bitfield set u1 " : "setbit ") + offset + " " + bit;
        Command parsed = CommandedReplicas.commandOf(line);
        Command command =
                fault == BitFault.THE_WHOLE_STRING_IS_WRITTEN ? wholeString(host, parsed.key(), offset, bit) : parsed;
        CommandId id = new CommandId(random.nextLong(), random.nextLong());
        if (!attempt(host, command, id)) {
            return;
        }
        expected = Arrays.copyOf(expected, Math.max(expected.length, offset / 8 + 1));
        int mask = 0x80 >>> (offset % 8);
        expected[offset / 8] = (byte) ((expected[offset / 8] & ~mask) | (bit * mask));
        if (random.nextInt(3) == 0) {
            attempt(replicas.any(replicas.othersThan(host)), command, id);
        }
    }

    /** A SET of the string as the replica has it, with one bit changed. */
    private Command wholeString(Host host, Key key, int offset, int bit) {
        byte[] before;
        try {
            before = replicas.runUnheard(host, Command.of(Verbs.GET, key), new CommandId(1, 1))
                                    .reply()
                            instanceof Reply.Bulk(Bytes string)
                    ? string.array()
                    : new byte[0];
        } catch (NotServedException lacksPages) {
            before = expected;
        }
        byte[] after = Arrays.copyOf(before, Math.max(before.length, offset / 8 + 1));
        int mask = 0x80 >>> (offset % 8);
        after[offset / 8] = (byte) ((after[offset / 8] & ~mask) | (bit * mask));
        return Command.of(Verbs.SET, key, Bytes.wrap(after));
    }

    /** A replica refuses if it knows the write, or lacks pages. */
    private boolean attempt(Host host, Command command, CommandId id) {
        try {

            replicas.spread(host, replicas.runUnheard(host, command, id));
            return true;
        } catch (NotServedException refused) {
            assertThat(refused.refusalCause()).isIn(Refusal.Cause.MAY_LACK_ELEMENTS, Refusal.Cause.ALREADY_APPLIED);
            return false;
        }
    }
}
