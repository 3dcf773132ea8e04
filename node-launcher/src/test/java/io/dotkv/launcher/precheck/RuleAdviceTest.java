package io.dotkv.launcher.precheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.transfer.redis.KeySize;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RuleAdviceTest {
    @ParameterizedTest
    @CsvSource({
        "bull:mail:wait, 1, DATABASE",
        "rq:queue:default, 1, DATABASE",
        "queues, 1, DATABASE",
        "laravel_database_queues:default, 1, DATABASE",
        "_kombu.binding.celery, 1, DATABASE",
        "bull:{}:wait, 1, DATABASE",
        "queues:{default}, 1, SLOT",
        "bulletins, 1, SLOT",
        "bull:mail:wait, 1000000000, SLOT"
    })
    void aQueueWithoutATagStaysInOnePieceUnlessItIsTooLarge(String name, long elements, PartitionRule rule) {
        RedisUsage usage = new RedisUsage();
        usage.add(
                new KeySize(2, Bytes.copyOf(name.getBytes(StandardCharsets.UTF_8)), "list", elements, elements, 0, 1));

        assertThat(RuleAdvice.of(2, usage).rule()).isEqualTo(rule);
    }
}
