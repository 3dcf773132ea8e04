package io.dotkv.client.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.client.DotKv;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.launcher.node.SharedNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class TypesTest {
    @Test
    void theChangesOfOneUpdateActInTheirOrder() {
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            db.types().update("k", key -> {
                key.counter().add(9);
                key.counter().reset();
                key.counter().add(1);
                key.counter().add(2);
                key.set().add("gone");
                key.set().add("kept");
                key.set().remove("gone");
                key.field("old").flag().enable();
                key.map().remove("old");
                key.field("new").register().putSiblings(List.of("b", "a"));
            });
            Content<String> content = db.types().read("k").content();
            assertThat(content.counter()).isEqualTo(3);
            assertThat(content.set()).containsExactly("kept");
            assertThat(content.map()).containsOnlyKeys("new");
            assertThat(content.field("new").register()).containsExactly("b", "a");
            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> db.types().update("k", key -> key.register().put("v")));
        }
    }

    @Test
    void anAdditionThatIsRepeatedUnderItsIdCountsOnceBesideAValueThatIsNoText() {
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            db.keys(Codec.bytes()).put("k", new byte[] {-1});
            String id = db.types().add("k", 5).requestId();
            db.types().update("k", key -> key.counter().add(5), UpdateOptions.DEFAULT.withRequestId(id));
            assertThat(db.types().counter("k")).isEqualTo(5);
        }
    }
}
