package io.dotkv.transfer.aof;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.DumpedLibraries;
import io.dotkv.kernel.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What one walk through a log tells: which keys it changes, what becomes of the databases of the snapshot before it,
 * and the libraries at its end. Keys are noted by hashes of their names, so a key can be taken for a changed one, which
 * only costs memory. One thread.
 */
public final class LogSurvey implements Consumer<LoggedCommand> {

    private static final int GONE = -1;
    private static final Pattern LIBRARY_NAME = Pattern.compile("#!.*?\\s(?i:name)=[\"']?(\\w+)");

    private final int mask;
    private final BitSet changed = new BitSet();

    /** The keys of commands on several keys, which must be in memory together. */
    private final BitSet linked = new BitSet();

    /** For each database of the snapshot, where its keys are now. */
    private final Map<Integer, Integer> places = new TreeMap<>();

    private final Map<String, Bytes> libraries = new TreeMap<>();
    private final Set<String> doubts = new TreeSet<>();

    /** @param sizeBytes of the files, which bounds the number of their keys */
    public LogSurvey(long sizeBytes) {
        this.mask = Integer.highestOneBit(Math.clamp(sizeBytes, 1 << 12, 1 << 26)) - 1;
    }

    static int hashOf(Bytes name) {
        return Hashing.murmur3_32_fixed().hashBytes(name.array()).asInt();
    }

    /** Notes that the snapshot has keys in a database. */
    public void addDatabase(int number) {
        places.putIfAbsent(number, number);
    }

    /** Notes a library. It replaces the one of its name. */
    public void addLibrary(Bytes source) {
        Matcher name = LIBRARY_NAME.matcher(new String(source.array(), StandardCharsets.ISO_8859_1));
        libraries.put(name.lookingAt() ? name.group(1) : "without a name", source);
    }

    @Override
    public void accept(LoggedCommand command) {
        try {
            command.split().forEach(this::note);
        } catch (CommandException _) {
            doubt(command, "is malformed");
        }
    }

    private void note(LoggedCommand command) {
        switch (command.name()) {
            case "flushall" -> places.replaceAll((_, _) -> GONE);
            case "flushdb" -> places.replaceAll((_, place) -> place == command.database() ? GONE : place);
            case "swapdb" -> {
                int one = command.number(1);
                int other = command.number(2);
                places.replaceAll((_, place) -> place == one ? other : place == other ? one : place);
            }
            case "function" -> changeLibraries(command);
            case "eval", "evalsha", "fcall" -> doubt(command, "runs a script, which can have changed any key");
            default -> {}
        }
        List<Bytes> targets = command.targets();
        List<Bytes> sources = command.sources();
        for (Bytes name : Iterables.concat(targets, sources)) {
            int bit = hashOf(name) & mask;
            changed.set(bit);
            if (targets.size() + sources.size() > 1) {
                linked.set(bit);
            }
        }
    }

    private void doubt(LoggedCommand command, String what) {
        if (doubts.size() < 10) {
            doubts.add("the command " + command.name().toUpperCase(Locale.ROOT) + " in the log " + what);
        }
    }

    private void changeLibraries(LoggedCommand command) {
        switch (command.option(1)) {
            case "load" -> addLibrary(command.words().getLast());
            case "delete" -> libraries.remove(new String(command.word(2).array(), StandardCharsets.ISO_8859_1));
            case "flush" -> libraries.clear();
            case "restore" -> {
                if (Argument.option(command.words().getLast()).equals("flush")) {
                    libraries.clear();
                }
                DumpedLibraries.decode(command.word(2), LoggedKeys.PAYLOAD_BUDGET, this::addLibrary);
            }
            default -> {}
        }
    }

    /** The source of each library, by its name. */
    public Map<String, Bytes> libraries() {
        return libraries;
    }

    /** Sentences on commands whose effect is not known, not even on which keys. */
    public Set<String> doubts() {
        return doubts;
    }

    public boolean changesKeys() {
        return !changed.isEmpty();
    }

    /** Whether a {@link LogReplay} has to give the key. If not, it is as the snapshot has it. */
    public boolean changes(Bytes name) {
        return changesKeys() && changed.get(hashOf(name) & mask);
    }

    /** Where the unchanged keys of a database of the snapshot are at the end; empty if they were flushed. */
    public OptionalInt placeOf(int database) {
        int place = places.getOrDefault(database, database);
        return place == GONE ? OptionalInt.empty() : OptionalInt.of(place);
    }

    /** Keys whose numbers differ can be replayed apart. */
    int groupOf(Bytes name) {
        int hash = hashOf(name);
        return linked.get(hash & mask) ? 0 : hash;
    }
}
