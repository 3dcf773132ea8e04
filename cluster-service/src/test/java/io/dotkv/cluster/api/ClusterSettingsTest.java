package io.dotkv.cluster.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.cluster.api.ClusterSettings.Detection;
import io.dotkv.cluster.api.ClusterSettings.Exchange;
import io.dotkv.cluster.api.ClusterSettings.Forming;
import io.dotkv.cluster.api.ClusterSettings.Lifeguard;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.NodeId;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {
    private static final Addresses ADDRESSES =
            new Addresses(Optional.empty(), Optional.empty(), Optional.of("a:1"), Optional.empty());
    private static final ClusterSettings DEFAULTS =
            ClusterSettings.defaults(new NodeId("a"), ADDRESSES, List.of("b:1"), 3);

    @Test
    void aWitherChangesOneComponent() throws ReflectiveOperationException {
        assertThat(changed(DEFAULTS, DEFAULTS.with(new Forming(List.of("c:1"), 5, 16, 2))))
                .containsExactly("forming");
        assertThat(changed(DEFAULTS, DEFAULTS.with(DEFAULTS.own().with(new MemberRole("rack-1", 2, false)))))
                .containsExactly("own");
        assertThat(changed(DEFAULTS, DEFAULTS.with(new Detection(1L << 40, 2, 3, 4, Lifeguard.OFF))))
                .containsExactly("detection");
        assertThat(changed(DEFAULTS, DEFAULTS.with(new Exchange(1, 2, 3, 4)))).containsExactly("exchange");
        assertThat(changed(DEFAULTS.forming(), DEFAULTS.forming().withLayout(16, 2)))
                .containsExactly("partitions", "replicas");
        assertThat(changed(DEFAULTS.detection(), DEFAULTS.detection().with(Lifeguard.OFF)))
                .containsExactly("lifeguard");
        assertThat(changed(DEFAULTS.exchange(), DEFAULTS.exchange().withForgetNanos(7)))
                .containsExactly("forgetNanos");
    }

    @Test
    void settingsWithWhichANodeCannotWorkAreRefused() {
        refused(
                "no address of its cluster layer",
                () -> new ClusterSettings.OwnNode(
                        new NodeId("a"),
                        new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()),
                        MemberRole.USUAL));
        refused("1 to 1000 nodes", () -> new Forming(List.of("b:1"), 0, 16, 3));
        refused("needs seeds", () -> new Forming(List.of(), 2, 16, 3));
        refused("more than 0", () -> new Detection(1, 0, 3, 1, Lifeguard.ON));
        refused("more than 0", () -> new Exchange(1, 1, 0, 1));
        refused("at least one tick", () -> DEFAULTS.with(new Detection(1, 1, 3, 1, Lifeguard.ON)));
    }

    private static void refused(String why, Runnable making) {
        assertThatIllegalArgumentException().isThrownBy(making::run).withMessageContaining(why);
    }

    private static <R extends Record> List<String> changed(R before, R after) throws ReflectiveOperationException {
        List<String> changed = new ArrayList<>();
        for (RecordComponent component : before.getClass().getRecordComponents()) {
            if (!component
                    .getAccessor()
                    .invoke(after)
                    .equals(component.getAccessor().invoke(before))) {
                changed.add(component.getName());
            }
        }
        return changed;
    }
}
