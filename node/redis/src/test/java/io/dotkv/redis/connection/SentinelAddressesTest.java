package io.dotkv.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.net.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The address of a master, for a client whose connection has arrived at 192.0.2.1. */
final class SentinelAddressesTest {

    private static String told(String master, String own, boolean isAdvertised, String other) {
        HostPort address = HostPort.parse(master);
        return new LocalSentinel.Answer(
                        List.of(address), List.of(HostPort.parse(other)), HostPort.parse(own), isAdvertised)
                .addressFor("192.0.2.1:6381", address)
                .toString();
    }

    @Test
    void nodesOnOneMachineAreNamedByTheAddressThatTheClientUses() {
        assertThat(told("localhost:6381", "localhost:6381", false, "localhost:6382"))
                .isEqualTo("192.0.2.1:6381");
        assertThat(told("localhost:6382", "localhost:6381", false, "localhost:6382"))
                .isEqualTo("192.0.2.1:6382");
    }

    @Test
    void aNodeAmongSeveralMachinesNamesItselfAsTheOthersDo() {
        assertThat(told("db1:6381", "db1:6381", false, "db2:6381")).isEqualTo("db1:6381");
    }

    @Test
    void anAddressThatTheOperatorHasGivenStays() {
        assertThat(told("127.0.0.1:6382", "127.0.0.1:6381", true, "127.0.0.1:6382"))
                .isEqualTo("127.0.0.1:6382");
    }
}
