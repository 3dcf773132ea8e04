package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.tracking.Tracker;
import io.dotkv.redis.tracking.TrackingMode;
import io.dotkv.redis.tracking.TrackingMode.Choice;
import io.dotkv.replication.api.Access;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The subcommands of {@code CLIENT} for client-side caching. */
record TrackingCommands(ClientCommand clients, Observation observation) {

    private static final int MAX_WORDS = 514;

    void addTo(Subcommands all) {
        all.addLater(
                "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN|OPTOUT] [NOLOOP]",
                1,
                MAX_WORDS,
                this::tracking);
        all.add("CACHING (YES|NO)", 1, 1, TrackingCommands::caching);
        all.add("GETREDIR", 0, 0, (client, _) -> Reply.of(redirectOf(client.session())));
        all.add("TRACKINGINFO", 0, 0, (client, _) -> info(client.session()));
    }

    private CompletionStage<Reply> tracking(ClientConnection client, List<Bytes> words) {
        Session session = client.session();
        TrackingMode mode = TrackingMode.of(words.subList(1, words.size()));
        return switch (Argument.option(words.getFirst())) {
            case "on" -> {
                CommandException.unless(
                        !observation.hasSplitMember(),
                        "ERR CLIENT TRACKING needs every storage to run in the process of its replication layer");
                yield Subcommands.require(session, Access.Role.READ)
                        .thenCompose(_ -> targetOf(client, mode.redirect()))
                        .thenComposeAsync(
                                target -> Tracker.start(session, observation.tracking, mode, target),
                                session.scheduler()::execute);
            }
            case "off" -> {
                Tracker.stop(session);
                yield CompletableFuture.completedFuture(Reply.OK);
            }
            default -> throw CommandException.syntax();
        };
    }

    private CompletionStage<Session> targetOf(ClientConnection client, long id) {
        return id == 0
                ? CompletableFuture.completedFuture(client.session())
                : clients.each(client, other -> other.id() == id, ClientConnection::session)
                        .thenApply(found -> {
                            CommandException.unless(
                                    !found.isEmpty(), "ERR The client ID you want redirect to does not exist");
                            return found.getFirst();
                        });
    }

    private static Reply caching(ClientConnection client, List<Bytes> words) {
        Tracker tracker = Tracker.of(client.session());
        if (tracker == null) {
            throw new CommandException(
                    "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
        }
        boolean isYes = ClientCommand.isYes(words.getFirst());
        Choice needed = isYes ? Choice.OPTIN : Choice.OPTOUT;
        if (tracker.mode().choice() != needed) {
            throw new CommandException("ERR CLIENT CACHING " + (isYes ? "YES" : "NO")
                    + " is only valid when tracking is enabled in " + needed + " mode.");
        }
        tracker.exceptNext();
        return Reply.OK;
    }

    static long redirectOf(Session session) {
        Tracker tracker = Tracker.of(session);
        return tracker == null ? -1 : tracker.mode().redirect();
    }

    private static Reply info(Session session) {
        Tracker tracker = Tracker.of(session);
        List<String> flags = tracker == null ? List.of("off") : flagsOf(tracker);
        List<Bytes> prefixes = tracker == null ? List.of() : tracker.mode().prefixes();
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put(
                "flags",
                new Reply.Items(Reply.Shape.SET, flags.stream().map(Reply::text).toList()));
        fields.put("redirect", Reply.of(redirectOf(session)));
        fields.put(
                "prefixes",
                Reply.array(prefixes.stream().sorted().map(Reply::of).toList()));
        return ConnectionCommands.mapOf(fields);
    }

    private static List<String> flagsOf(Tracker tracker) {
        Choice choice = tracker.mode().choice();
        return Stream.of(
                        "on",
                        choice == Choice.ALL_READ ? "" : choice.name().toLowerCase(Locale.ROOT),
                        !tracker.isNextExcepted() ? "" : choice == Choice.OPTIN ? "caching-yes" : "caching-no",
                        tracker.mode().skipsOwnWrites() ? "noloop" : "",
                        tracker.isRedirectBroken() ? "broken_redirect" : "")
                .filter(flag -> !flag.isEmpty())
                .toList();
    }
}
