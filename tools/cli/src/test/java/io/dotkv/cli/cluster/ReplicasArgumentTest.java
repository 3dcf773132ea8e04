package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.UsageException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplicasArgumentTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3                | 3 replicas
            us=1,eu=3        | 1 replica in us, 3 replicas in eu
            a=9, b = 6, c=0  | 9 replicas in a, 6 replicas in b, 0 replicas in c
            """)
    void aNumberOrNumbersForRegionsAreReadInTheirOrder(String text, String words) {
        assertThat(ReplicasArgument.parse(text).words()).isEqualTo(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10        | a partition has 1 to 9 replicas, not 10
            eu        | a number such as 3, or numbers for regions
            eu=3,     | written as eu=3,us=3
            eu=-1     | written as eu=3,us=3
            =3        | written as eu=3,us=3
            eu=10     | a region has 0 to 9 replicas of a partition, not 10
            eu=3,eu=2 | the region eu is named twice
            eu=8,us=8 | at most 15 replicas in all regions together, not 16
            """)
    void anythingElseIsAUsageError(String text, String why) {
        assertThatThrownBy(() -> ReplicasArgument.parse(text))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(why);
    }
}
