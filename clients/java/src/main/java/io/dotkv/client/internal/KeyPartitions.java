package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.DatabaseCodec;
import java.util.List;

/**
 * Computes the partitions of keys as the nodes do. See {@code docs/guide/clients.md}.
 *
 * @param rules the rule of each database; empty if all are partitioned by key
 */
public record KeyPartitions(int partitions, List<String> rules) {
    private static final int SLOTS = 16_384;
    private static final int DATABASE_PREFIX_BYTES = 16;

    /** That of the CRC-16 of XMODEM. */
    private static final int POLYNOMIAL = 0x1021;

    public KeyPartitions {
        rules = List.copyOf(rules);
    }

    public int of(ByteString key) {
        boolean isReserved = key.startsWith(StrictRows.RESERVED);
        int database = isReserved ? DatabaseCodec.databaseOf(Messages.bytes(key)) : 0;
        String rule = database >= rules.size() || (isReserved && database == 0) ? "key" : rules.get(database);
        return switch (rule) {
            case "slot" -> slotOf(key.substring(database == 0 ? 0 : DATABASE_PREFIX_BYTES)) * partitions / SLOTS;
            case "database" -> database % partitions;
            default -> Routes.partitionOf(key, partitions);
        };
    }

    private static int slotOf(ByteString name) {
        int open = indexOf(name, '{', 0);
        int close = indexOf(name, '}', open);
        ByteString hashed = close > open + 1 && close < name.size() ? name.substring(open + 1, close) : name;
        int sum = 0;
        for (int at = 0; at < hashed.size(); at++) {
            sum ^= (hashed.byteAt(at) & 0xff) << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum << 1) ^ ((sum & 0x8000) == 0 ? 0 : POLYNOMIAL);
            }
        }
        return sum & (SLOTS - 1);
    }

    private static int indexOf(ByteString name, char wanted, int from) {
        int at = from;
        while (at < name.size() && name.byteAt(at) != wanted) {
            at++;
        }
        return at;
    }
}
