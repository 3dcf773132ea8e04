package io.dotkv.storage.grpc.codec;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.ChooseVictimsRequest;
import io.dotkv.proto.storage.v1.ChooseVictimsResponse;
import io.dotkv.proto.storage.v1.DatabaseLimit;
import io.dotkv.proto.storage.v1.EvictionOrder;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Victims;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the limits of caches and their victims to messages and back. */
public final class CacheCodec {
    private static final String PREFIX = "EVICTION_ORDER_";

    private CacheCodec() {}

    public static ChooseVictimsRequest encode(Requests.ChooseVictims call) {
        ChooseVictimsRequest.Builder request = ChooseVictimsRequest.newBuilder().setFullnessPercent(call.fullness());
        call.partitions().forEach(partition -> request.addPartitions(partition.number()));
        call.limits()
                .forEach(limit -> request.addLimitsBuilder()
                        .setDatabase(limit.database())
                        .setOrder(EvictionOrder.valueOf(PREFIX + limit.ranking().name()))
                        .setNeedsExpiry(limit.needsExpiry())
                        .setMaxBytes(limit.maxBytes()));
        return request.build();
    }

    public static Requests.ChooseVictims decode(ChooseVictimsRequest request) throws MalformedException {
        SortedMap<Integer, CacheRule> limits = new TreeMap<>();
        for (DatabaseLimit limit : request.getLimitsList()) {
            limits.put(limit.getDatabase(), decode(limit));
        }
        return new Requests.ChooseVictims(
                List.copyOf(limits.values()),
                new TreeSet<>(StorageRequestCodec.partitions(request.getPartitionsList())),
                request.getFullnessPercent());
    }

    private static CacheRule decode(DatabaseLimit limit) throws MalformedException {
        EvictionOrder order = limit.getOrder();
        if (Integer.compareUnsigned(limit.getDatabase(), DatabaseKeys.COUNT) >= 0
                || limit.getMaxBytes() < 0
                || order == EvictionOrder.UNRECOGNIZED
                || order == EvictionOrder.EVICTION_ORDER_UNSPECIFIED) {
            throw new MalformedException("a limit needs a known database, a known order, and a size below 2^63");
        }
        return new CacheRule(
                limit.getDatabase(),
                CacheRule.Ranking.valueOf(order.name().substring(PREFIX.length())),
                limit.getNeedsExpiry(),
                limit.getMaxBytes());
    }

    public static ChooseVictimsResponse encode(Victims victims) {
        ChooseVictimsResponse.Builder response =
                ChooseVictimsResponse.newBuilder().setBusy(victims.isBusy()).putAllSizeBytes(victims.sizes());
        victims.keys()
                .forEach(victim -> response.addVictimsBuilder()
                        .setKey(ByteString.copyFrom(victim.key().bytes().array()))
                        .setVersion(ByteString.copyFrom(victim.version().array())));
        return response.build();
    }

    public static Victims decode(ChooseVictimsResponse response) throws MalformedException {
        List<Victims.Victim> keys = new ArrayList<>();
        for (var victim : response.getVictimsList()) {
            keys.add(new Victims.Victim(
                    AlgebraCodec.decodeKey(victim.getKey()),
                    Bytes.wrap(victim.getVersion().toByteArray())));
        }
        return new Victims(keys, response.getBusy(), new TreeMap<>(response.getSizeBytesMap()));
    }
}
