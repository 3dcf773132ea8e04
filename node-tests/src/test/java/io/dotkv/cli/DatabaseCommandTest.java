package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.cluster.v1.Database;
import io.dotkv.proto.cluster.v1.UpdateDatabaseRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseCommandTest extends FakeClusterTest {

    @Test
    void itShowsAHandover() {
        cluster.membership.database = Database.newBuilder()
                .setRegion("eu")
                .setNextRegion("")
                .addAwaitedNodes("n2")
                .build();

        assertThat(expect(0, "cluster database").out()).contains("eu -> none");
        assertThat(expect(0, "cluster database 0 -o json").out()).contains("\"awaitedNodes\":[\"n2\"]");
        assertThat(cluster.membership.changes).isEmpty();
    }

    @Test
    void aChangeSucceedsOnlyIfTheDatabaseHasTheRegionInTheEnd() {
        expect(0, "cluster database 0 --region none");

        assertThat(cluster.membership.changes)
                .containsExactly(UpdateDatabaseRequest.newBuilder()
                        .setDatabase(0)
                        .setRegion("")
                        .build());
        assertThat(expect(4, "cluster database 0 --region eu").err()).contains("aborted");
    }

    @Test
    void badArgumentsChangeNothing() {
        List.of("16", "-1", "x", "--region eu", "0 --region=", "0 1")
                .forEach(words -> expect(2, "cluster database " + words));

        assertThat(cluster.membership.changes).isEmpty();
    }

    @Test
    void bothSpellingsChangeARule() {
        cluster.membership.database =
                Database.newBuilder().setPartitionBy("slot").build();
        List.of(
                        "partition-by 16=key",
                        "partition-by slot",
                        "database --partition-by key",
                        "database 0 --partition-by x")
                .forEach(words -> expect(2, "cluster " + words));
        expect(0, "cluster partition-by 0=slot");
        assertThat(expect(0, "cluster database 0 --partition-by slot").out()).contains("slot");
        assertThat(cluster.membership.changes)
                .hasSize(2)
                .containsOnly(UpdateDatabaseRequest.newBuilder()
                        .setDatabase(0)
                        .setPartitionBy("slot")
                        .build());
    }
}
