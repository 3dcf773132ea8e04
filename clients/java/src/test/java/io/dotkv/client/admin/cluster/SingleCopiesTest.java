package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleCopiesTest {
    /**
     * @param layout the one-digit names of the nodes of each partition
     * @param up the nodes that are up; after a colon, how many of their three partitions do not vote
     */
    private static Availability of(String layout, String up, int wanted) {
        Map<String, VotingStatus> voting = new TreeMap<>();
        for (String node : up.split(" ", -1)) {
            String[] words = (node + ":0").split(":", -1);
            voting.put(words[0], new VotingStatus(OptionalInt.of(3), Integer.parseInt(words[1]), false));
        }
        List<List<String>> partitions = Stream.of(layout.split(" ", -1))
                .map(nodes -> nodes.chars().mapToObj(Character::toString).toList())
                .toList();
        return Availability.of(partitions, voting, Set.of(), wanted);
    }

    private static Optional<String> warning(String layout, String up, int wanted) {
        return new AvailabilityReport(of(layout, up, wanted)).warning();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            123 123 123 | 1 2 3     | 0 | true
            123 123 123 | 1 2       | 0 | true
            123 123 123 | 1 2 3:3   | 0 | true
            12 12 12    | 1 2       | 0 | true
            123 123 123 | 4         | 0 | true
            1 1 1       | 1         | 3 | true
            1 2 3       | 1 2 3     | 3 | true
            1 2 3       | 1 2       | 3 | true
            123 1 123   | 1 2 3     | 1 | true
            12 23 31    | 1 2       | 2 | true
            123 123 123 | 1         | 3 | true
            123 123 123 | 1 2:3 3:3 | 3 | true
            12 12 12    | 1 2:1     | 1 | false
            123 123 123 | 1 2:2     | 2 | false
            """)
    void partitionsThatDependOnOneDiskAreCounted(String layout, String up, int partitions, boolean isExact) {
        assertThat(of(layout, up, 3).singleCopies()).isEqualTo(new Availability.SingleCopies(partitions, isExact));
    }

    @Test
    void theWarningSaysHowToGetMoreCopiesIfTheClusterWantsOnlyOne() {
        assertThat(warning("1 2 3", "1 2 3", 1).orElseThrow())
                .startsWith("One lost disk would lose data: 3 of 3 partitions have only one working copy.")
                .contains("dotkv cluster replicas 3");
        assertThat(warning("12 12 12", "1 2:1", 3))
                .contains("One lost disk can lose data: up to 1 of 3 partitions has only one working copy.");
        assertThat(warning("123 123 123", "1 2", 3)).isEmpty();
    }
}
