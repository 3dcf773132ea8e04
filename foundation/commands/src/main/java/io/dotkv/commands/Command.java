package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.List;

/** A verb with its key and the arguments after the key. */
public record Command(Verb verb, Key key, List<Bytes> arguments) implements KeyRequest {

    public static Command of(Verb verb, Key key, Bytes... arguments) {
        return new Command(verb, key, List.of(arguments));
    }

    /**
     * Runs the verb, which collects its changes in {@link Slot#edit}. The caller must apply those changes unless the
     * reply is an error.
     */
    public Reply run(Slot slot) {
        if (!verb.takes(arguments.size())) {
            return CommandException.arity(verb.name()).reply();
        }
        try {
            return verb.handler().run(arguments, slot);
        } catch (CommandException e) {
            return e.reply();
        }
    }

    /**
     * Whether the command reads, writes or does both, which decides the role that a user needs. {@code SET} and
     * {@code ZADD} read only with some options.
     */
    public Verb.Effect effect() {
        return verb.behavior(arguments).effect;
    }

    /** Whether the command may run again at another replica after its answer was lost. */
    public boolean isRepeatable() {
        return verb.behavior(arguments).retry != Behavior.Retry.SAME_REPLICA;
    }

    /** Whether the command's change may serve clients that are blocked on the key. */
    public boolean wakesWaiters() {
        return verb.behavior(arguments).waiters == Behavior.Waiters.WOKEN;
    }

    /**
     * Whether the reply, the change or the keyspace notifications depend on what the key holds. False for an
     * unconditional {@code SET}.
     */
    public boolean readsOldValue() {
        return verb.behavior(arguments).oldValue == Behavior.OldValue.READ;
    }

    @Override
    public boolean writes() {
        return verb.writes();
    }

    @Override
    public int argumentCount() {
        return arguments.size();
    }

    /** The keyspace notifications for the change that this command has made. */
    public List<KeyEvent> events(Executed executed) {
        return verb.events().of(arguments, executed);
    }

    @Override
    public long sizeBytes() {
        long bytes = 128L + key.bytes().length();
        for (int index = 0; index < arguments.size(); index++) {
            bytes += 32L + arguments.get(index).length();
        }
        return bytes;
    }
}
