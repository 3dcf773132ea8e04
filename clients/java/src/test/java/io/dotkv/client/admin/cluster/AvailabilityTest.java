package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityTest {
    /** How far a node votes whose name stands with one of these words; any other votes for its three partitions. */
    private static final Map<String, VotingStatus> STATES = Map.of(
            "waiting", new VotingStatus(OptionalInt.of(0), 0, false),
            "lagging", new VotingStatus(OptionalInt.of(3), 2, false),
            "mute", new VotingStatus(OptionalInt.of(3), 3, false),
            "damaged", new VotingStatus(OptionalInt.of(3), 0, true),
            "silent", new VotingStatus(OptionalInt.empty(), 0, false));

    /**
     * What is said of a cluster.
     *
     * @param layout the numbers of the nodes of each partition
     * @param up the nodes that are up
     * @param gone the nodes that are members no more
     * @param met the most that the cluster meets, or nothing
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            123 234 345 451 | n1 n2 n3 n4 n5         | '' | WHOLE  | 'All 4 partitions have 3 of 3 replicas: the
                cluster is whole.'
            123 234 345 451 | n2 n3 n4 n5            | '' | QUORUM | 'n1 is down: all data is readable and writable at
                QUORUM; ALL fails for 2 of 4 partitions.'
            123 234 345 451 | n1 n4 n5               | '' | ''     | 'n2 and n3 are down: 2 of 4 partitions cannot serve
                QUORUM; ONE still works. Start them again.'
            123 234 345 451 | n4 n5                  | '' | ''     | 'n1, n2 and n3 are down: 2 of 4 partitions cannot
                serve QUORUM; ONE works for all but 1 of them. Start them again.'
            1               | ''                     | '' | ''     | 'n1 is down: no partition can serve QUORUM; nothing
                works. Start it again.'
            1 1             | n1                     | '' | WHOLE  | 'All 2 partitions have 1 of 1 replica: the only copy
                of the data is on this one node.'
            1 2 3           | n1 n2 n3               | '' | WHOLE  | 'All 3 partitions have 1 of 1 replica: one lost disk
                would lose data.'
            123 234 345 451 | n1 n2 n3:waiting n4 n5 | '' | QUORUM | 'All nodes are up: all data is readable and writable
                at QUORUM. n3 waits for its assignment.'
            123 234 345 451 | n1 n2 n3:lagging n4 n5 | '' | QUORUM | 'All nodes are up: all data is readable and writable
                at QUORUM. n3 is catching up: 2 of its 3 partitions do not vote yet.'
            123 234 345 451 | n1 n2 n3:mute n4 n5    | '' | QUORUM | 'All nodes are up: all data is readable and writable
                at QUORUM. n3 is catching up: 3 of its 3 partitions do not vote yet.'
            123 234 345 451 | n1 n2 n3:damaged n4 n5 | '' | QUORUM | 'All nodes are up: all data is readable and writable
                at QUORUM. n3 has partly unreadable files; restart it to rebuild them.'
            123 234 345 451 | n1 n2 n3:silent n4 n5  | '' | QUORUM | 'All nodes are up: all data is readable and writable
                at QUORUM. Whether the partitions of n3 vote is unknown.'
            1               | n1:mute                | '' | ''     | 'All nodes are up: no partition can serve QUORUM;
                nothing works. n1 is catching up: 3 of its 3 partitions do not vote yet.'
            123 234 345 451 | n1 n2:waiting n4 n5    | '' | ''     | 'n3 is down: 2 of 4 partitions cannot serve QUORUM;
                ONE still works. Start it again. n2 waits for its assignment.'
            123 234 345 451 | n2 n3 n4 n5            | n1 | QUORUM | 'All members are up: all data is readable and
                writable at QUORUM; ALL fails for 2 of 4 partitions. n1 is no longer a member and must not be
                restarted: 2 replicas move to other nodes.'
            123 234 345 451 | n1 n4 n5               | n2 | ''     | 'n3 is down: 2 of 4 partitions cannot serve QUORUM;
                ONE still works. Start it again. n2 is no longer a member and must not be restarted: 2 replicas move
                to other nodes.'
            """)
    void theVerdictSaysWhatCanBeServedAndWhatToDo(String layout, String up, String gone, String met, String verdict) {
        List<List<String>> partitions = Stream.of(layout.split(" ", -1))
                .map(nodes -> nodes.chars().mapToObj(node -> "n" + (char) node).toList())
                .toList();
        Map<String, VotingStatus> voting = new TreeMap<>();
        for (String node : up.split(" ", -1)) {
            String[] words = node.split(":", -1);
            voting.put(
                    words[0], words.length == 1 ? new VotingStatus(OptionalInt.of(3), 0, false) : STATES.get(words[1]));
        }
        Availability availability = Availability.of(partitions, voting, gone.isEmpty() ? Set.of() : Set.of(gone), 0);
        assertThat(new AvailabilityReport(availability).verdict()).isEqualTo(verdict.replaceAll("\\s+", " "));
        assertThat(availability.serves()).isEqualTo(!met.isEmpty());
        assertThat(availability.isWhole()).isEqualTo(met.equals("WHOLE"));
    }

    @ParameterizedTest
    @CsvSource({"n2, 'more are added when there are enough nodes. If there are, see'", "n3, see"})
    void missingReplicasPointToTheMovesAlsoIfAMemberHoldsNothingYet(String holder, String advice) {
        VotingStatus votes = new VotingStatus(OptionalInt.of(1), 0, false);
        Availability availability = Availability.of(
                List.of(List.of("n1", "n2"), List.of("n1", holder)),
                Map.of("n1", votes, "n2", votes, "n3", votes),
                Set.of(),
                3);
        assertThat(new AvailabilityReport(availability).verdict())
                .contains("2 of 3 replicas: " + advice + " with \"dotkv cluster moves\"");
    }
}
