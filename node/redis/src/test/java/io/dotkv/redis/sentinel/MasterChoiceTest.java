package io.dotkv.redis.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import io.dotkv.redis.sentinel.MasterChoice.Offer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Each node is a letter. A word lists the nodes that offer their ports, in the order of preference, or that respond.
 */
final class MasterChoiceTest {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    @Test
    void allNodesNameTheFirstAndListTheOthers() {
        for (String self : List.of("a", "b", "c")) {
            Node node = new Node(self);
            assertThat(node.sees("bac", "abc")).isEmpty();
            assertThat(node.master()).isEqualTo("b");
            assertThat(node.others()).isEqualTo("bac".replace(self, ""));
        }
    }

    @Test
    void aMasterThatHangsIsLeftWithOneAnnouncement() {
        Node c = settled("c", "abc");
        assertThat(c.sees("abc", "bc")).containsExactly("a>b");
        assertThat(c.others()).isEqualTo("b");
        assertThat(c.sees("bc", "bc")).isEmpty();
    }

    @Test
    void aMasterThatRespondsAndDoesNotServeIsLeft() {
        assertThat(settled("c", "abc").sees("bc", "abc")).containsExactly("a>b");
    }

    @Test
    void aMoveOfTheHomeIsAnnounced() {
        assertThat(settled("a", "abc").sees("cab", "abc")).containsExactly("a>c");
    }

    @Test
    void theClientsOfAnotherNodeAreSentToTheMasterWhenThatNodeIsGone() {
        Node b = settled("b", "abc");
        assertThat(b.sees("abc", "ab")).isEmpty();
        assertThat(b.sees("ab", "ab")).containsExactly("c>a");
        assertThat(b.sees("ab", "ab")).isEmpty();
    }

    @Test
    void aMasterThatIsCutOffNamesItsSuccessorAndDismissesItsClientsOnce() {
        Node a = settled("a", "abc");
        assertThat(a.sees("abc", "ac")).isEmpty();
        assertThat(a.sees("bc", "a")).containsExactly("a>b");
        assertThat(a.seesFor(MasterChoice.DISMISS_NANOS, "", "a")).containsExactly("dismiss");
        assertThat(a.seesFor(10 * MasterChoice.DISMISS_NANOS, "", "a")).isEmpty();
        assertThat(a.master()).isEqualTo("b");
        assertThat(a.others()).isEqualTo("bc");
        assertThat(a.choice.hasDismissed()).isTrue();
        assertThat(a.sees("bac", "abc")).isEmpty();
        assertThat(a.choice.hasDismissed()).isFalse();
    }

    @Test
    void aNodeThatIsCutOffNamesNeitherAnEarlierLossNorANodeOnItsOwnSide() {
        Node e = settled("e", "abcde");
        assertThat(e.seesFor(MasterChoice.LOST_NANOS, "bcde", "bcde")).containsExactly("a>b");
        assertThat(e.sees("", "be")).containsExactly("b>c");
    }

    @Test
    void theAnswerStaysWhileTheLinksReturnAfterACut() {
        Node a = settled("a", "abc");
        assertThat(a.sees("", "a")).containsExactly("a>b");
        assertThat(a.sees("a", "ac")).isEmpty();
        assertThat(a.sees("ac", "abc")).isEmpty();
        assertThat(a.sees("bac", "abc")).isEmpty();
        assertThat(a.master()).isEqualTo("b");
    }

    @Test
    void theAnswerStaysWhileTheLinksReturnAfterAPause() {
        Node c = settled("c", "abc");
        c.nowNanos += MasterChoice.PAUSE_NANOS;
        assertThat(c.sees("abc", "abc")).isEmpty();
        assertThat(c.sees("c", "abc")).isEmpty();
        assertThat(c.master()).isEqualTo("a");
    }

    @Test
    void aNodeThatDoesNotReturnIsNotAwaitedForEver() {
        Node a = settled("a", "abc");
        assertThat(a.sees("", "a")).containsExactly("a>b");
        assertThat(a.seesFor(MasterChoice.RECONNECT_NANOS + LOOK_NANOS, "ac", "ac"))
                .containsExactly("b>a");
    }

    @Test
    void aNodeThatStartsNamesNobodyUntilItHearsOfAnotherAndDismissesNobody() {
        Node a = new Node("a");
        assertThat(a.sees("", "")).isEmpty();
        assertThat(a.master()).isEmpty();
        assertThat(a.seesFor(2 * MasterChoice.DISMISS_NANOS, "bc", "")).isEmpty();
        assertThat(a.master()).isEqualTo("b");
    }

    @Test
    void aNodeThatServesWithoutItsStorageNamesItselfOnlyIfItIsAlone() {
        Node a = settled("a", "ab");
        assertThat(a.sees("ab", "b")).containsExactly("a>b");
        assertThat(a.sees("ab", "")).containsExactly("b>a");
    }

    private static Node settled(String self, String all) {
        Node node = new Node(self);
        assertThat(node.sees(all, all)).isEmpty();
        return node;
    }

    private static final class Node {
        private final String self;
        private final MasterChoice choice = new MasterChoice(0);
        private long nowNanos;

        Node(String self) {
            this.self = self;
        }

        List<String> sees(String offering, String responding) {
            nowNanos += LOOK_NANOS;
            List<Offer> offers = offering.chars()
                    .mapToObj(Character::toString)
                    .map(name -> new Offer(new NodeId(name), new HostPort(name, 6379), name.equals(self)))
                    .toList();
            return choice.look(offers, node -> responding.contains(node.name()), nowNanos).stream()
                    .map(effect -> switch (effect) {
                        case MasterChoice.Switch(HostPort from, HostPort to) -> from.host() + ">" + to.host();
                        case MasterChoice.Dismiss _ -> "dismiss";
                    })
                    .toList();
        }

        List<String> seesFor(long nanos, String offering, String responding) {
            List<String> effects = new ArrayList<>();
            for (long spent = 0; spent < nanos; spent += LOOK_NANOS) {
                effects.addAll(sees(offering, responding));
            }
            return effects;
        }

        String master() {
            return choice.candidates().stream().findFirst().map(HostPort::host).orElse("");
        }

        String others() {
            return String.join("", choice.others().stream().map(HostPort::host).toList());
        }
    }
}
