package io.dotkv.redis.tracking;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The options of {@code CLIENT TRACKING ON}.
 *
 * @param prefixes of the keys whose changes are all told; empty unless the choice is {@link Choice#BCAST}
 * @param redirect the id of the connection that gets the messages; 0 for the own
 */
public record TrackingMode(Choice choice, List<Bytes> prefixes, boolean skipsOwnWrites, long redirect) {

    private static final int MAX_PREFIXES = 256;

    /** Which keys are tracked. */
    public enum Choice {
        ALL_READ,
        OPTIN,
        OPTOUT,
        BCAST
    }

    /** Parses the words after {@code ON}. */
    public static TrackingMode of(List<Bytes> words) {
        List<String> flags = new ArrayList<>();
        List<Bytes> prefixes = new ArrayList<>();
        long redirect = 0;
        for (Iterator<Bytes> rest = words.iterator(); rest.hasNext(); ) {
            String option = Argument.option(rest.next());
            switch (option) {
                case "bcast", "optin", "optout", "noloop" -> flags.add(option);
                case "prefix" -> prefixes.add(Argument.next(rest));
                case "redirect" -> {
                    CommandException.unless(redirect == 0, "ERR A client can only redirect to a single other client");
                    long id = Argument.integer(Argument.next(rest));
                    redirect = id == 0 ? -1 : id;
                }
                default -> throw CommandException.syntax();
            }
        }
        Choice choice = choiceOf(flags.contains("bcast"), flags.contains("optin"), flags.contains("optout"));
        CommandException.unless(
                prefixes.isEmpty() || choice == Choice.BCAST, "ERR PREFIX option requires BCAST mode to be enabled");
        for (int at = 0; at < prefixes.size(); at++) {
            CommandException.unless(
                    prefixes.get(at).length() <= Key.MAX_STRICT_BYTES, "ERR a prefix is longer than any key");
            requireApart(prefixes.get(at), prefixes.subList(at + 1, prefixes.size()), "another provided");
        }
        return new TrackingMode(
                choice,
                choice == Choice.BCAST && prefixes.isEmpty() ? List.of(Bytes.EMPTY) : prefixes,
                flags.contains("noloop"),
                redirect);
    }

    private static Choice choiceOf(boolean isBroadcast, boolean isOptIn, boolean isOptOut) {
        CommandException.unless(
                !isBroadcast || !(isOptIn || isOptOut), "ERR OPTIN and OPTOUT are not compatible with BCAST");
        CommandException.unless(!(isOptIn && isOptOut), "ERR You can't use both OPTIN and OPTOUT");
        return isBroadcast ? Choice.BCAST : isOptIn ? Choice.OPTIN : isOptOut ? Choice.OPTOUT : Choice.ALL_READ;
    }

    /** This mode for a client that tracks already. Its prefixes add up. */
    TrackingMode after(TrackingMode former) {
        CommandException.unless(
                (choice == Choice.BCAST) == (former.choice == Choice.BCAST),
                "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.");
        CommandException.unless(
                choice == former.choice || choice == Choice.ALL_READ || former.choice == Choice.ALL_READ,
                "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.");
        prefixes.stream()
                .filter(prefix -> !prefix.isEmpty())
                .forEach(prefix -> requireApart(prefix, former.prefixes, "an existing"));
        List<Bytes> all = Stream.concat(former.prefixes.stream(), prefixes.stream())
                .distinct()
                .toList();
        CommandException.unless(all.size() <= MAX_PREFIXES, "ERR a client has at most " + MAX_PREFIXES + " prefixes");
        return new TrackingMode(choice, all, skipsOwnWrites, redirect);
    }

    private static void requireApart(Bytes prefix, List<Bytes> others, String which) {
        for (Bytes other : others) {
            if (prefix.startsWith(other) || other.startsWith(prefix)) {
                throw new CommandException("ERR Prefix '" + Argument.shown(prefix) + "' overlaps with " + which
                        + " prefix '" + Argument.shown(other) + "'. Prefixes for a single client must not overlap.");
            }
        }
    }
}
