package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.KeyEvent;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.ExpiryListener;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Publishes {@code expired}, {@code hexpired}, and {@code del} for a hash that has lost its last field, for the keys of
 * this node's storage. Of the replicas of a key, the first that is alive looks for them. Any thread.
 */
public final class ExpiryEvents implements ExpiryListener {

    private static final KeyEvent FIELDS_EXPIRED = new KeyEvent(EventClass.EXPIRED, "hexpired");

    private final KeyspaceEvents events;
    private volatile @Nullable ClusterView view;

    public ExpiryEvents(Bus bus) {
        this.events = new KeyspaceEvents(bus);
    }

    /** Takes note of the members and the layout, each time they change. */
    public void follow(ClusterView newest) {
        view = newest;
    }

    @Override
    public boolean wants(PartitionId partition) {
        ClusterView now = view;
        String letters = events.value();
        boolean isChosen = EventLetters.has(letters, EventClass.EXPIRED.letter())
                || EventLetters.has(letters, EventClass.GENERIC.letter());
        if (now == null || !EventLetters.areOn(letters) || !isChosen) {
            return false;
        }
        return now.agreement().stream()
                .flatMap(agreed -> agreed.layout().readersOf(partition).stream())
                .filter(node -> now.member(node).filter(Member::isLive).isPresent())
                .findFirst()
                .filter(now.self()::equals)
                .isPresent();
    }

    @Override
    public void expired(Bytes key, boolean isStrict, Expiry what) {
        KeyEvent event = switch (what) {
            case KEY -> KeyEvent.EXPIRED;
            case FIELDS -> FIELDS_EXPIRED;
            case EMPTIED_HASH -> KeyEvent.DEL;
        };
        publish(key, isStrict, event);
    }

    private void publish(Bytes key, boolean isStrict, KeyEvent event) {
        int strict = Optional.ofNullable(view)
                .flatMap(ClusterView::agreement)
                .map(Agreement::settings)
                .orElse(KeyspaceSettings.DEFAULT)
                .strictDatabase();
        if (isStrict && strict != KeyspaceSettings.NO_STRICT_DATABASE) {
            events.publish(strict, key, event);
        } else if (!isStrict && DatabaseKeys.databaseOf(key) != strict) {
            events.publish(DatabaseKeys.databaseOf(key), DatabaseKeys.nameOf(key), event);
        }
    }
}
