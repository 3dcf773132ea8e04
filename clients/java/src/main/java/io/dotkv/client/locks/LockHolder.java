package io.dotkv.client.locks;

import io.dotkv.proto.strict.v1.Holder;
import java.util.List;

/**
 * A holder of a lock, which is a leader of an election.
 *
 * @param lease the id of its lease
 * @param value what it tells others, such as its address
 * @param token its fencing token
 */
public record LockHolder(String lease, String value, long token) {
    static List<LockHolder> of(List<Holder> holders) {
        return holders.stream()
                .map(holder -> new LockHolder(holder.getLease(), holder.getValue(), holder.getToken()))
                .toList();
    }
}
