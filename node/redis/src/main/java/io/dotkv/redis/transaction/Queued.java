package io.dotkv.redis.transaction;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A request of a transaction.
 *
 * @param database the database that is selected when the request runs
 * @param target the database that a {@code SELECT}, {@code MOVE} or {@code COPY} names; otherwise {@link #NONE}
 */
record Queued(CommandSpec command, Request request, int database, int target) {
    private static final int NONE = -1;

    /**
     * Finds the database that a request names. If the number of that database is invalid, the request gets no target.
     * As in Valkey, only this request then fails when it runs, and not the whole transaction.
     */
    static Queued of(CommandSpec command, Request request, int database, Databases databases) {
        List<Bytes> words = request.words();
        int at = targetAt(command, words);
        long number = at == 0 ? NONE : Argument.asInteger(words.get(at)).orElse(NONE);
        boolean isNamed = number >= 0 && number < databases.count();
        return new Queued(command, request, database, isNamed ? (int) number : NONE);
    }

    /** The index of the word that names a database; 0 if there is none. */
    private static int targetAt(CommandSpec command, List<Bytes> words) {
        return switch (command.name()) {
            case "select" -> 1;
            case "move" -> 2;
            case "copy" ->
                IntStream.range(4, words.size())
                        .filter(at -> Argument.option(words.get(at - 1)).equals("db"))
                        .max()
                        .orElse(0);
            default -> 0;
        };
    }

    List<Bytes> keys() {
        return command.keys().in(request);
    }

    boolean namesAnotherDatabase() {
        return target != NONE && target != database;
    }

    /** Whether the request is a valid {@code SELECT}. */
    boolean selects() {
        return target != NONE && !usesKeys();
    }

    /** The database that is selected after the request. */
    int selectedAfter() {
        return selects() ? target : database;
    }

    /** False for a command such as {@code PING}, {@code PUBLISH} or {@code SELECT}. */
    boolean usesKeys() {
        return command.has(Flag.WRITE) || command.has(Flag.READONLY) || command.has(Flag.SCRIPT);
    }

    /** The databases whose keys the request uses. */
    IntStream databases() {
        if (!usesKeys()) {
            return IntStream.empty();
        }
        return namesAnotherDatabase() ? IntStream.of(database, target) : IntStream.of(database);
    }
}
