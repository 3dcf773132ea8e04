package io.dotkv.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.storage.api.ScanRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class KeyCheckTest {
    private static boolean mayScan(String granted, String start, String end) {
        User reader = User.newBuilder()
                .addGrants(Grant.newBuilder().setRole(Role.READ).setPrefix(granted))
                .build();
        Operation.Scan scan = new Operation.Scan(
                Bytes.EMPTY,
                Optional.empty(),
                1,
                Consistency.ONE,
                Portion.WHOLE,
                false,
                0,
                new ScanRange(Bytes.utf8(start), Bytes.utf8(end), false));
        return scan.access().stream().allMatch(new Caller(Caller.Kind.USER, reader)::has);
    }

    /** All texts up to a length, of three neighbouring characters. */
    private static List<String> texts(int length) {
        List<String> all = new ArrayList<>(List.of(""));
        for (int index = 0; all.get(index).length() < length; index++) {
            for (String next : List.of("/", "0", "1")) {
                all.add(all.get(index) + next);
            }
        }
        return all;
    }

    @Test
    void aScanMayEndAtTheFirstKeyAfterThePrefix() {
        assertThat(mayScan("a/", "a/", "a0")).isTrue();
        assertThat(mayScan("a/", "a/", "a00")).isFalse();
    }

    @Test
    void aScanIsAllowedExactlyIfAllKeysBetweenItsBoundsAreGranted() {
        List<String> keys = new ArrayList<>(texts(3));
        texts(3).forEach(text -> keys.addAll(List.of(text + "!", text + "z")));
        for (String granted : texts(2)) {
            for (String start : texts(3)) {
                for (String end : texts(3)) {
                    List<String> inRange = keys.stream()
                            .filter(key -> key.compareTo(start) >= 0 && (end.isEmpty() || key.compareTo(end) < 0))
                            .toList();
                    if (!inRange.isEmpty()) {
                        assertThat(mayScan(granted, start, end))
                                .as("from '%s' to '%s' with '%s'", start, end, granted)
                                .isEqualTo(inRange.stream().allMatch(key -> key.startsWith(granted)));
                    }
                }
            }
        }
    }
}
