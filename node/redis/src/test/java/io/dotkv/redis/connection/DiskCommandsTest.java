package io.dotkv.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class DiskCommandsTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    private final SessionClient client = redis.client();

    @Test
    void confirmedCopiesCountWhereEachWriteIsSynced() {
        DiskCommands commands = commandsOn(NodeFacts.Disk.SYNCED);
        client.expect("SET a 1 > OK");
        String counted = "[1, " + client.call("WAIT 1 0") + "]";

        assertThat(client.call("WAITAOF 1 1 0")).isEqualTo(counted).isNotEqualTo("[1, 0]");
        assertThat(client.exec("WAITAOF 0 0 0")).startsWith("[[1, ");
        client.expect("WAITAOF 1 1 -1 > -ERR timeout is negative");
        assertThat(commands.persistence()).contains("rdb_changes_since_last_save:0");
    }

    @Test
    void noCopyCountsWhereWritesAreSyncedLater() {
        DiskCommands commands = commandsOn(NodeFacts.Disk.PERIODIC);
        client.expect("SET a 1 > OK");

        client.expect("WAITAOF 0 1 0 > [0, 0]");
        assertThat(client.call("WAITAOF 1 0 0")).contains("--durability sync");
        assertThat(client.call("LASTSAVE")).contains("--durability sync");
        assertThat(commands.persistence()).noneMatch(line -> line.contains("last_save"));
    }

    private DiskCommands commandsOn(NodeFacts.Disk disk) {
        DiskCommands commands = new DiskCommands(disk, () -> true);
        commands.addTo(client.session().commands());
        return commands;
    }
}
