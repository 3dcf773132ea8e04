package io.dotkv.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedTest {
    @ParameterizedTest
    @CsvSource({
        "a.test:3001, Address",
        "[::1]:3001, Address",
        "dns:3001, Address",
        "srv:3001, Address",
        "etcd:2379, Address",
        "dns:dotkv.default.svc.:3001, DnsName",
        "srv:_grpc._tcp.dotkv.test, SrvName",
        "etcd:https://[::1]:2379/dotkv/prod, EtcdPrefix"
    })
    void aSeedIsWrittenAsItIsRead(String text, String form) {
        assertThat(Seed.parse(text)).hasToString(text);
        assertThat(Seed.parse(text).getClass().getSimpleName()).isEqualTo(form);
    }

    @ParameterizedTest
    @CsvSource({
        "a.test, host:port",
        "dns:a.test, dns:NAME:PORT",
        "dns:///a.test:3001, dns:NAME:PORT",
        "dns:a.test:0, no port",
        "srv:, srv:NAME",
        "srv:a.test:3001, the records have the ports",
        "etcd:a.test:2379/dotkv, etcd:URL/PREFIX",
        "etcd:http://a.test/dotkv, etcd:URL/PREFIX",
        "etcd:http://a.test:2379/, etcd:URL/PREFIX",
        "etcd:http://a.test:2379/dotkv?password=secret, etcd:URL/PREFIX",
        "http://a.test:2379/dotkv, etcd:URL/PREFIX",
        "etcd:http://ann:secret@a.test:2379/dotkv, --etcd-password-file"
    })
    void aRefusalNamesTheFormAndNoPassword(String text, String hint) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Seed.parse(text))
                .withMessageContaining(hint)
                .withMessageNotContaining("secret");
    }

    @Test
    void seedsInEtcdWithTheSamePrefixAreOne() {
        DiscoverySettings settings = new DiscoverySettings(
                Stream.of("etcd:http://a:1/x", "b:1", "etcd:http://b:1/x/", "etcd:http://b:1/y")
                        .map(Seed::parse)
                        .toList(),
                Optional.empty(),
                EtcdAccess.NONE);

        assertThat(settings.discovered()).map(Seed::toString).containsExactly("etcd:http://a:1/x", "etcd:http://b:1/y");
        assertThat(settings.endpointsOf("/x")).hasSize(2);
    }
}
