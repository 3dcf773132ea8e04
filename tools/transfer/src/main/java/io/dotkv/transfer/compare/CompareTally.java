package io.dotkv.transfer.compare;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.Progress;
import io.dotkv.transfer.Tally;
import io.dotkv.transfer.TransferReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Counts what a comparison finds, and shows its progress and its result. Any thread. */
final class CompareTally {

    private static final int MOST_LISTED = 1_000;

    private final Console console;
    private final Progress progress;
    private final long startNanos = System.nanoTime();
    private final List<Difference> listed = new ArrayList<>();
    private final Map<String, String> differingLibraries = new TreeMap<>();
    private final Set<String> repairedLibraries = new TreeSet<>();
    private Tally<Difference.Reason> differing = new Tally<>();
    private OptionalLong pausedNanos = OptionalLong.empty();
    private long expectedKeys;
    private long compared;
    private long listedAtTarget;
    private long repaired;
    private int stoppedWith = ExitCode.OK;

    CompareTally(Console console) {
        this.console = console;
        this.progress = new Progress(console);
    }

    synchronized void expect(long keys) {
        expectedKeys = keys;
    }

    synchronized void compared(int keys) {
        compared += keys;
    }

    /** So many more keys of the target were looked up at the source. */
    synchronized void listed(int keys) {
        listedAtTarget += keys;
    }

    /** Each batch ends with this, also with 0 keys. */
    synchronized void repaired(int keys) {
        repaired += keys;
        if (progress.isDue()) {
            progress.show(
                    compared + listedAtTarget,
                    2 * expectedKeys,
                    TransferReport.percent(compared + listedAtTarget, 2 * expectedKeys)
                            + String.format(Locale.ROOT, "%,d compared, %,d differ", compared, differing.total()));
        }
    }

    synchronized long repaired() {
        return repaired;
    }

    synchronized void differs(Difference difference) {
        differing.add(difference.reason());
        if (listed.size() < MOST_LISTED) {
            listed.add(difference);
        }
    }

    synchronized void libraryDiffers(String name, String sentence) {
        differingLibraries.put(name, sentence);
    }

    synchronized void libraryRepaired(String name) {
        repairedLibraries.add(name);
    }

    synchronized void say(String sentence) {
        progress.say(sentence);
    }

    /** The keys that have differed are about to be compared again. */
    synchronized void beginRound(boolean isOfAllKeys) {
        differing = new Tally<>();
        listed.clear();
        if (isOfAllKeys) {
            progress.say("any key may have changed, so all are compared again.");
            compared = 0;
            listedAtTarget = 0;
        }
    }

    synchronized void pausing() {
        progress.say("running the command of --pause.");
        pausedNanos = OptionalLong.of(System.nanoTime());
    }

    synchronized void stop(int exitCode, String sentence) {
        if (stoppedWith == ExitCode.OK) {
            progress.say(sentence.replaceFirst("(?<![.?])$", ".") + " The comparison is incomplete.");
            stoppedWith = exitCode;
        }
    }

    /** Prints the result, and returns the exit code. */
    synchronized int finish(Output form) {
        progress.close();
        listed.sort(Comparator.comparingInt(Difference::database).thenComparing(Difference::key));
        if (form != Output.JSON) {
            listed.forEach(each -> console.say("key " + DisplayText.line(each.key()) + " of database " + each.database()
                    + " differs: " + each.sentence()));
            differingLibraries.forEach(
                    (name, sentence) -> console.say("the library " + DisplayText.line(name) + " differs: " + sentence));
        }
        boolean differs = differing.total() > 0 || !differingLibraries.isEmpty();
        boolean isComplete = stoppedWith == ExitCode.OK;
        TransferReport report = new TransferReport(differing.total())
                .field("complete", isComplete)
                .field("equal", isComplete && !differs)
                .count("compared", "compared", compared)
                .count("repaired", "repaired", repaired)
                .count("differing", "differing", differing.total())
                .parts("differingByReason", differing)
                .field("differingKeys", listed.stream().map(CompareTally::json).toList())
                .countIfAny("repairedLibraries", "repaired libraries", repairedLibraries.size())
                .countIfAny("differingLibraries", "differing libraries", differingLibraries.size())
                .field("differingLibraryMessages", differingLibraries)
                .field("paused", pausedNanos.isPresent());
        pausedNanos.ifPresent(
                since -> report.count("pauseMillis", "pause in ms", (System.nanoTime() - since) / 1_000_000));
        report.time(System.nanoTime() - startNanos).print(console, form);
        return !isComplete || !differs ? stoppedWith : ExitCode.FINDINGS;
    }

    private static Map<String, Object> json(Difference difference) {
        Map<String, Object> entry = new LinkedHashMap<>();
        difference
                .key()
                .text()
                .ifPresentOrElse(text -> entry.put("key", text), () -> entry.put("rawKey", difference.key()));
        entry.put("database", difference.database());
        entry.put("reason", difference.reason());
        entry.put("message", difference.sentence());
        return entry;
    }
}
