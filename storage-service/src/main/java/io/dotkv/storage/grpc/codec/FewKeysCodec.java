package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.FindFewKeys;
import io.dotkv.proto.storage.v1.SmallDatabases;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts a {@link HomeCall.FindFewKeys} and its answer to messages and back. */
final class FewKeysCodec {

    private FewKeysCodec() {}

    static FindFewKeys encode(HomeCall.FindFewKeys call) {
        return FindFewKeys.newBuilder()
                .addAllDatabases(call.databases())
                .addAllPartitions(StorageRequestCodec.numbers(call.partitions()))
                .setLocal(call.isLocal())
                .build();
    }

    static HomeCall.FindFewKeys decode(FindFewKeys call, long placement, long deadlineNanos) throws MalformedException {
        if (call.getDatabasesCount() > FewKeys.STRICT + 1) {
            throw new MalformedException("there are no " + call.getDatabasesCount() + " databases");
        }
        return new HomeCall.FindFewKeys(
                placement,
                AlgebraCodec.decodeAll(call.getDatabasesList(), number -> database(number, FewKeys.STRICT)),
                StorageRequestCodec.partitionList(call.getPartitionsList()),
                call.getLocal(),
                deadlineNanos);
    }

    static SmallDatabases encode(FewKeys found) {
        SmallDatabases.Builder message = SmallDatabases.newBuilder();
        found.byDatabase().forEach((number, keys) -> {
            var database = message.addDatabasesBuilder().setNumber(number);
            keys.forEach(key -> database.addKeys(AlgebraCodec.encode(key.bytes())));
        });
        return message.build();
    }

    static FewKeys decode(SmallDatabases answer) throws MalformedException {
        SortedMap<Integer, List<Key>> found = new TreeMap<>();
        for (var each : answer.getDatabasesList()) {
            found.put(
                    database(each.getNumber(), FewKeys.STRICT),
                    AlgebraCodec.decodeAll(each.getKeysList(), AlgebraCodec::decodeKey));
        }
        return new FewKeys(found);
    }

    static int database(int number, int highest) throws MalformedException {
        if (number < 0 || number > highest) {
            throw new MalformedException("there is no database " + Integer.toUnsignedString(number));
        }
        return number;
    }
}
