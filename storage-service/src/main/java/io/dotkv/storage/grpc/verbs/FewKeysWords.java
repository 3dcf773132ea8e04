package io.dotkv.storage.grpc.verbs;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts a {@link HomeCall.FindFewKeys} and its answer to bytes and back. */
final class FewKeysWords {

    private FewKeysWords() {}

    static Bytes encode(HomeCall.FindFewKeys call) {
        ByteWriter writer = new ByteWriter(32);
        writer.writeVarint(call.isLocal() ? 1 : 0);
        writer.writeVarint(call.databases().size());
        call.databases().forEach(writer::writeVarint);
        return Bytes.wrap(writer.toByteArray()).concat(PollWords.encode(call.partitions()));
    }

    static HomeCall.FindFewKeys decodeCall(Bytes bytes, long placement, long deadlineNanos) throws MalformedException {
        ByteReader reader = new ByteReader(bytes.array());
        boolean isLocal = reader.readSize(1) == 1;
        List<Integer> databases = new ArrayList<>();
        for (int left = reader.readSize(FewKeys.STRICT + 1); left > 0; left--) {
            databases.add(reader.readSize(FewKeys.STRICT));
        }
        return new HomeCall.FindFewKeys(placement, databases, PollWords.readPartitions(reader), isLocal, deadlineNanos);
    }

    static Bytes encode(FewKeys found) {
        ByteWriter writer = new ByteWriter(256);
        found.byDatabase().forEach((database, keys) -> {
            writer.writeVarint(database);
            writer.writeVarint(keys.size());
            keys.forEach(key -> writer.writeBytes(key.bytes()));
        });
        return Bytes.wrap(writer.toByteArray());
    }

    static FewKeys decodeAnswer(Bytes bytes) throws MalformedException {
        ByteReader reader = new ByteReader(bytes.array());
        SortedMap<Integer, List<Key>> found = new TreeMap<>();
        while (reader.remaining() > 0) {
            List<Key> keys = new ArrayList<>();
            found.put(reader.readSize(FewKeys.STRICT), keys);
            for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                keys.add(AlgebraCodec.decodeKey(AlgebraCodec.encode(reader.readBytes())));
            }
        }
        return new FewKeys(found);
    }
}
