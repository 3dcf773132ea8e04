package io.dotkv.transfer.aof;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.steps.Steps;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A key in memory while the append-only file of a Redis server, its log, is replayed. Nothing expires meanwhile,
 * because a later command of the log may have removed the expiry before it was due. One thread.
 */
public final class LoggedKey {

    /** Commands run at this time, which is before every expiry. */
    private static final long FROZEN_MILLIS = 1;

    private static final Key ANY = Key.of("any");
    private static final int LOADED_BYTES = 1 << 20;
    private static final int LOADED_WORDS = 3_000;
    private static final int KEY_OVERHEAD_BYTES = 400;
    private static final int ELEMENT_OVERHEAD_BYTES = 300;

    private final MemoryValue value = new MemoryValue();
    private @Nullable String loss;

    /** The reason why the content of the key is unknown; empty if the content is known. */
    public Optional<String> loss() {
        return Optional.ofNullable(loss);
    }

    /** Empties the key, and marks its content as unknown. If it is unknown already, the earlier reason stays. */
    void lose(String why) {
        run("del");
        loss = loss == null ? why : loss;
    }

    /** Null if the key holds nothing. */
    public @Nullable Kind kind() {
        return value.kind();
    }

    boolean isAbsent() {
        return kind() == null && loss == null;
    }

    public long expiresMillis() {
        return value.expiresMillis();
    }

    /** The elements in their order. A string is one element. */
    public Iterable<Element> elements() {
        return value.elements();
    }

    /** About how much memory the key takes. This walks all elements. */
    long sizeBytes() {
        long bytes = KEY_OVERHEAD_BYTES;
        for (Element element : elements()) {
            bytes += kind() == Kind.STRING ? element.sizeBytes() : sizeOf(element);
        }
        return bytes;
    }

    static long sizeOf(Element element) {
        return ELEMENT_OVERHEAD_BYTES + element.sizeBytes();
    }

    Reply run(String verb, Bytes... arguments) {
        return run(verb, List.of(arguments));
    }

    /** @throws CommandException for an error reply */
    Reply run(String verb, List<Bytes> arguments) {
        return runAt(FROZEN_MILLIS, verb, arguments);
    }

    /**
     * Runs a verb at the present time instead of the frozen one. This is for verbs that use the time, such as {@code
     * SETEX}, whose time to live counts from now. So that the key does not vanish, an expiry that has passed is removed
     * for the command, and put back afterwards unless the command sets a new one.
     */
    Reply runNow(String verb, List<Bytes> arguments) {
        long nowMillis = System.currentTimeMillis();
        long expiry = expiresMillis();
        if (expiry == 0 || expiry > nowMillis) {
            return runAt(nowMillis, verb, arguments);
        }
        run("persist");
        Reply reply = runAt(nowMillis, verb, arguments);
        if (expiresMillis() == 0) {
            run("pexpireat", Argument.of(expiry));
        }
        return reply;
    }

    private Reply runAt(long millis, String verb, List<Bytes> arguments) {
        Command command = new Command(Verbs.named(verb), ANY, arguments);
        Reply whole = runWhole(millis, command);
        Steps steps = Reply.hasCause(whole, Reply.Cause.TOO_LONG) ? Steps.of(command, 0) : null;
        if (steps != null && command.writes()) {
            steps.dropItems();
        }
        Reply reply = steps == null ? whole : runInSteps(millis, steps);
        if (reply instanceof Reply.Failed error) {
            throw new CommandException(error);
        }
        return reply;
    }

    private Reply runInSteps(long millis, Steps steps) {
        while (steps.reply() == null) {
            steps.took(runWhole(millis, steps.next()));
        }
        return Objects.requireNonNull(steps.reply());
    }

    private Reply runWhole(long millis, Command command) {
        RandomGenerator random = ThreadLocalRandom.current();
        return value.run(command, millis, new CommandId(random.nextLong(), random.nextLong()), Allowance.MAX_BYTES)
                .reply();
    }

    /** Fills an empty key. Without elements it stays empty. */
    LoggedKey fill(Kind kind, Iterable<Element> elements, long expiresMillis) {
        List<Bytes> options = List.of(
                Bytes.utf8(kind.name()),
                Argument.of(0),
                Argument.of(expiresMillis == 0 ? 0 : Math.max(expiresMillis, FROZEN_MILLIS + 1)));
        for (Iterator<Element> rest = elements.iterator(); rest.hasNext(); ) {
            List<Bytes> words = new ArrayList<>(options);
            for (long bytes = 0; rest.hasNext() && bytes < LOADED_BYTES && words.size() < LOADED_WORDS; ) {
                Element element = rest.next();
                Collections.addAll(words, element.name(), element.rank(), element.value());
                bytes += element.sizeBytes();
            }
            run(Verbs.LOAD.name(), words);
        }
        return this;
    }
}
