package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operation on one key, such as {@code GET}. Each verb has one instance, in {@link Verbs}. */
public final class Verb {

    /** What a command does to its key, which decides the role that a user needs. */
    public enum Effect {
        READ,
        /** Changes the key. The reply may say how much was changed, but shows none of the key's content. */
        WRITE,
        READ_WRITE
    }

    /**
     * Runs a command. The {@link Slot} has the state of the key, and collects the command's changes. The reply and the
     * changes depend only on the two parameters.
     */
    @FunctionalInterface
    public interface Handler {

        /**
         * @param arguments the words after the key, as many as the arity allows
         * @throws CommandException for an error reply
         */
        Reply run(List<Bytes> arguments, Slot slot);
    }

    /** The keyspace notifications of a command that has changed its key. */
    @FunctionalInterface
    public interface Events {

        Events NONE = (_, _) -> List.of();
        Events DELETION = (_, _) -> List.of(KeyEvent.DEL);

        List<KeyEvent> of(List<Bytes> arguments, Executed executed);
    }

    private final String name;
    private final int arity;
    private final boolean writes;
    private final Function<List<Bytes>, Behavior> behavior;
    private final Events events;
    private final Handler handler;
    private @Nullable Kind removesFrom;
    private boolean inspects;

    private Verb(String name, int arity, Function<List<Bytes>, Behavior> behavior, Events events, Handler handler) {
        this.name = name;
        this.arity = arity;
        this.writes = behavior.apply(List.of()).effect != Effect.READ;
        this.behavior = behavior;
        this.events = events;
        this.handler = handler;
    }

    public static Verb reader(String name, int arity, Handler handler) {
        return new Verb(name, arity, _ -> Behavior.READS, Events.NONE, handler);
    }

    /** A verb that reads only facts about its key, as {@code TTL} does. Eviction does not count it as a use. */
    public static Verb inspector(String name, int arity, Handler handler) {
        Verb verb = reader(name, arity, handler);
        verb.inspects = true;
        return verb;
    }

    public static Verb writer(String name, int arity, Behavior behavior, Events events, Handler handler) {
        return new Verb(name, arity, _ -> behavior, events, handler);
    }

    /**
     * @param behavior tells from the arguments how a command behaves. It must accept any arguments, even malformed
     *     ones. It must always return a behavior that writes, because {@link #writes} is derived once, from an empty
     *     list of arguments
     */
    public static Verb writer(
            String name, int arity, Function<List<Bytes>, Behavior> behavior, Events events, Handler handler) {
        return new Verb(name, arity, behavior, events, handler);
    }

    /**
     * Marks a writing verb that only removes elements of this kind, so that a transaction can compute its reply first
     * and remove the elements later. See {@link Removal}.
     */
    public Verb removing(Kind kind) {
        removesFrom = kind;
        return this;
    }

    @Nullable
    public Kind removesFrom() {
        return removesFrom;
    }

    /** In lower case. A name that begins with a dot is for DotKV's own use, and Redis clients cannot send it. */
    public String name() {
        return name;
    }

    /** The number of words, including the verb and the key. As in Redis, {@code -n} means at least {@code n}. */
    public int arity() {
        return arity;
    }

    public boolean writes() {
        return writes;
    }

    /** Whether a command with this verb counts as a use of its key when keys are chosen for eviction. */
    public boolean isUse() {
        return !inspects;
    }

    Behavior behavior(List<Bytes> arguments) {
        return behavior.apply(arguments);
    }

    public Events events() {
        return events;
    }

    public Handler handler() {
        return handler;
    }

    public boolean isInternal() {
        return name.charAt(0) == '.';
    }

    /** Whether the verb takes this number of words after the key. */
    public boolean takes(int arguments) {
        return arity < 0 ? arguments + 2 >= -arity : arguments + 2 == arity;
    }

    @Override
    public String toString() {
        return name;
    }
}
