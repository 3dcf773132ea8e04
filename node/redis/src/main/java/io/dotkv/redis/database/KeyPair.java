package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.redis.database.Requester.Place;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Two keys of different databases, on which a client runs one program. Call it on the client's scheduler. */
public record KeyPair(Databases databases, Requester caller, Place first, Place second) {

    /** Whether both keys can exist, and both databases are available ones that are open in the same region. */
    public boolean canShareProgram() {
        return isOrdinary(first) && isOrdinary(second) && databases.shareRegion(first.database(), second.database());
    }

    private boolean isOrdinary(Place place) {
        return !caller.isStrict(place.database()) && KeyNames.isValid(place.key());
    }

    /** Runs a writing program, which gets the database of each key. The stage never fails. */
    public CompletionStage<Reply> run(BiFunction<Keyspace, Keyspace, CompletionStage<Reply>> program) {
        return caller.guard(() -> {
            List<Bytes> keys = List.of(enter(first), enter(second));
            Scope scope = new Scope(keys, false, true, 0, Scope.Form.TWO_DATABASES, Bytes.EMPTY);
            KeyProgram inBoth = all -> program.apply(new View(all, first.database()), new View(all, second.database()));
            return databases.get(0).run(caller, scope, inBoth);
        });
    }

    private Bytes enter(Place place) {
        databases.requireOpen(caller, place.database());
        return DatabaseKeys.stored(place.database(), place.key());
    }

    /** One database within a run that takes stored keys. */
    private record View(Keyspace all, int database) implements Keyspace {

        @Override
        public CompletionStage<List<Reply>> run(List<Command> commands) {
            return all.run(commands.stream()
                    .map(each -> new Command(each.verb(), DatabaseKeys.stored(database, each.key()), each.arguments()))
                    .toList());
        }

        @Override
        public Instant time(Instant now) {
            return all.time(now);
        }

        @Override
        public boolean isTentative() {
            return all.isTentative();
        }

        @Override
        public CompletionStage<Void> commitSoFar() {
            return all.commitSoFar();
        }

        @Override
        public CompletionStage<Void> barrier() {
            return all.barrier();
        }

        @Override
        public void afterCommit(Runnable effect, long sizeBytes) {
            all.afterCommit(effect, sizeBytes);
        }

        @Override
        public void stepsOf(@Nullable String origin) {
            all.stepsOf(origin);
        }
    }
}
