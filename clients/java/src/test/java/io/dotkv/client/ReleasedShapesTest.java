package io.dotkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.security.RoleGrant;
import io.dotkv.client.collections.CollectionKind;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import org.junit.jupiter.api.Test;

/** A further component or constant would break the record patterns and switches of users. */
final class ReleasedShapesTest {
    @Test
    void recordPatternsMatch() {
        assertThat(RoleGrant.class.getRecordComponents()).hasSize(2);
        assertThat(Content.class.getRecordComponents()).hasSize(13);
    }

    @Test
    void switchesNeedNoDefault() {
        assertThat(CollectionKind.values()).allMatch(kind -> switch (kind) {
            case SET, HASH, SORTED_SET, LIST, STRING -> true;
        });
        assertThat(DataType.values()).allMatch(type -> switch (type) {
            case REGISTER, LAST_WRITE, COUNTER, FLAG, DISABLE_WINS_FLAG, UNKNOWN -> true;
            case SET, REMOVE_WINS_SET, MAP, SORTED_SET, LIST -> true;
        });
    }
}
