package io.dotkv.storage.grpc.codec;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.ChooseVictimsRequest;
import io.dotkv.proto.storage.v1.ChooseVictimsResponse;
import io.dotkv.proto.storage.v1.DatabaseLimit;
import io.dotkv.proto.storage.v1.EvictionOrder;
import io.dotkv.proto.storage.v1.GetFullnessResponse;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageFullness;
import io.dotkv.storage.api.Victims;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the limits and sizes of caches, and the keys to evict, to messages and back. */
public final class CacheCodec {
    private static final String PREFIX = "EVICTION_ORDER_";

    private CacheCodec() {}

    public static ChooseVictimsRequest encode(Requests.ChooseVictims call) {
        ChooseVictimsRequest.Builder request = ChooseVictimsRequest.newBuilder()
                .setFullnessPercent(call.fullness())
                .setSharingPartitions(call.sharing());
        call.others().forEach(size -> request.addOthers(encode(size)));
        call.partitions().forEach(partition -> request.addPartitions(partition.number()));
        call.limits().forEach(limit -> request.addLimits(encode(limit)));
        return request.build();
    }

    private static DatabaseLimit encode(CacheRule limit) {
        return DatabaseLimit.newBuilder()
                .setDatabase(limit.database())
                .setOrder(EvictionOrder.valueOf(PREFIX + limit.ranking().name()))
                .setNeedsExpiry(limit.needsExpiry())
                .setMaxBytes(limit.maxBytes())
                .build();
    }

    public static Requests.ChooseVictims decode(ChooseVictimsRequest request) throws MalformedException {
        SortedMap<Integer, CacheRule> limits = new TreeMap<>();
        for (DatabaseLimit limit : request.getLimitsList()) {
            limits.put(limit.getDatabase(), decode(limit));
        }
        return new Requests.ChooseVictims(
                List.copyOf(limits.values()),
                new TreeSet<>(StorageRequestCodec.partitions(request.getPartitionsList())),
                request.getFullnessPercent(),
                request.getSharingPartitions(),
                decode(request.getOthersList()));
    }

    public static GetFullnessResponse encode(StorageFullness fullness) {
        GetFullnessResponse.Builder response = GetFullnessResponse.newBuilder().setPercent(fullness.percent());

        response.setReportsCaches(true);
        fullness.caches()
                .forEach((partition, sizes) -> response.addCachesBuilder()
                        .setPartition(partition.number())
                        .addAllSizes(sizes.stream().map(CacheCodec::encode).toList()));
        return response.build();
    }

    public static StorageFullness decode(GetFullnessResponse response) throws MalformedException {
        SortedMap<PartitionId, List<CacheSize>> caches = new TreeMap<>();
        for (var each : response.getCachesList()) {
            for (PartitionId partition : StorageRequestCodec.partitions(List.of(each.getPartition()))) {
                caches.put(partition, decode(each.getSizesList()));
            }
        }
        return new StorageFullness(response.getPercent(), caches);
    }

    private static io.dotkv.proto.storage.v1.CacheSize encode(CacheSize size) {
        return io.dotkv.proto.storage.v1.CacheSize.newBuilder()
                .setLimit(encode(size.rule()))
                .setPartitions(size.partitions())
                .setPinnedBytes(size.pinnedBytes())
                .setEvictableBytes(size.evictableBytes())
                .build();
    }

    private static List<CacheSize> decode(List<io.dotkv.proto.storage.v1.CacheSize> messages)
            throws MalformedException {
        List<CacheSize> sizes = new ArrayList<>();
        for (var size : messages) {
            if (size.getPartitions() < 1 || size.getPinnedBytes() < 0 || size.getEvictableBytes() < 0) {
                throw new MalformedException("the size of a cache needs a partition, and bytes below 2^63");
            }
            sizes.add(new CacheSize(
                    decode(size.getLimit()), size.getPartitions(), size.getPinnedBytes(), size.getEvictableBytes()));
        }
        return sizes;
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
