package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.util.List;

/**
 * A queue of jobs in the strict database and in a further one, which uses a stream with a group, fields that expire and
 * a function. Each node goes on with what the others have left. No node may be down meanwhile.
 */
final class JobsInDatabases {
    private static final long EXPIRY_MILLIS = 4_102_444_800_000L;
    private static final String LIBRARY = """
            #!lua name=jobs
            redis.register_function("size", function(keys) return redis.call("xlen", keys[1]) end)""";

    private final List<RunningNode> nodes;
    private long jobs;

    JobsInDatabases(List<RunningNode> nodes) {
        this.nodes = nodes;
    }

    void workThroughEachNode() throws IOException {
        for (RunningNode node : nodes) {
            jobs++;
            try (RespClient client = node.connectRedis()) {
                for (int database : List.of(2, 1)) {
                    Calls.await(
                            "the database opens",
                            () -> client.text("SELECT", database).equals("OK"));
                    if (jobs == 1) {
                        create(client);
                    }
                    work(client);
                }
            }
        }
    }

    private static void create(RespClient client) {
        Calls.await(
                "the library is loaded",
                () -> client.text("FUNCTION", "LOAD", "REPLACE", LIBRARY).equals("jobs"));
        assertThat(client.text("XGROUP", "CREATE", "upgrade:jobs", "workers", 0, "MKSTREAM"))
                .isEqualTo("OK");
    }

    /** Adds a job and takes it. The job before, which another node has taken, is still pending and is finished. */
    private void work(RespClient client) {
        String id = jobs + "-1";
        assertThat(client.text("XADD", "upgrade:jobs", id, "job", jobs)).isEqualTo(id);
        assertThat(client.call("XREADGROUP", "GROUP", "workers", "ann", "STREAMS", "upgrade:jobs", ">"))
                .isEqualTo(List.of(List.of("upgrade:jobs", List.of(List.of(id, List.of("job", "" + jobs))))));
        assertThat(client.call("HSET", "upgrade:owners", id, "ann")).isEqualTo(1L);
        assertThat(client.call("HPEXPIREAT", "upgrade:owners", EXPIRY_MILLIS, "FIELDS", 1, id))
                .isEqualTo(List.of(1L));
        if (jobs > 1) {
            String before = (jobs - 1) + "-1";
            assertThat(client.call("XACK", "upgrade:jobs", "workers", before)).isEqualTo(1L);
            assertThat(client.call("HPEXPIRETIME", "upgrade:owners", "FIELDS", 1, before))
                    .isEqualTo(List.of(EXPIRY_MILLIS));
        }
        assertThat(client.call("XPENDING", "upgrade:jobs", "workers"))
                .isEqualTo(List.of(1L, id, id, List.of(List.of("ann", "1"))));
        assertThat(client.call("FCALL", "size", 1, "upgrade:jobs")).isEqualTo(jobs);
    }
}
