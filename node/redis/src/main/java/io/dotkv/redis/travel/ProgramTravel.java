package io.dotkv.redis.travel;

import io.dotkv.bus.Bus;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.redis.ErrorCodes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.ProgramRoute;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.travel.ProgramOutcome.NotBegun;
import io.dotkv.security.Voucher;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the programs of this node's clients to the home. One that has surely not begun there goes to the next home, or
 * runs at this node. One that may have changed something is never sent again. Any thread.
 */
public final class ProgramTravel implements ProgramRoute {

    /** How often a program is given to a line at most. That allows one more attempt for each kind of refusal. */
    private static final int MAX_ATTEMPTS = 4;

    private final TravelPorts ports;
    private final Databases databases;
    private final ConcurrentHashMap<NodeId, HomeLine> lines = new ConcurrentHashMap<>();

    public ProgramTravel(TravelPorts ports, Databases databases) {
        this.ports = ports;
        this.databases = databases;
    }

    @Override
    public CompletionStage<Reply> run(
            Session session, ClientProgram program, boolean writes, Supplier<CompletionStage<Reply>> here) {
        ports.home().countProgram();
        NodeId home = otherHome();
        Bus bus = ports.bus();
        if (home == null || TravelRules.holdsPrograms(session) || (bus != null && bus.isOverloaded())) {
            return here.get();
        }
        List<Request> scripts = TravelRules.scriptsOf(program, session.commands());
        List<Bytes> texts = scripts == null || scripts.isEmpty()
                ? List.of()
                : ports.scripts().textsOf(session, scripts);
        TravellingProgram packed = pack(session, program);
        return scripts == null || texts == null || packed == null
                ? here.get()
                : new Journey(this, session, scripts, texts, writes, here).send(packed, home, 1);
    }

    /** Null if programs run at this node. */
    private @Nullable NodeId otherHome() {
        NodeId home = ports.home().current(databases.settings().level()).orElse(null);
        return ports.self().equals(home) ? null : home;
    }

    /** Null if this node cannot vouch for the client. */
    private @Nullable TravellingProgram pack(Session session, ClientProgram program) {
        Voucher user = ports.users().vouchFor(session.context().caller());
        if (user == null) {
            return null;
        }
        TravellingProgram.Client client = new TravellingProgram.Client(
                user, session.context().peer().get(), session.caller().copies(), session.slowMicros());
        return new TravellingProgram(program, TravellingProgram.Terms.of(databases, ports.bus()), client, List.of());
    }

    /** The stage completes on the session's scheduler. */
    private CompletionStage<ProgramOutcome> send(Session session, TravellingProgram program, NodeId home) {
        HomeLine line = lines.get(home);
        if (line == null || line.isOver()) {
            line = lines.compute(
                    home,
                    (_, old) -> old == null || old.isOver() ? HomeLine.open(home, ports, databases.clock()) : old);
        }
        return session.caller().onScheduler(line.send(program, session::endedAtHome));
    }

    private CompletionStage<Reply> kill(Session session, Request request, NodeId home) {
        Reply unreached = new Reply.Failed(
                ErrorCodes.NOT_APPLIED + " The script runs at node " + home + ", which has not answered.");
        TravellingProgram packed = pack(session, new ClientProgram(0, request));
        return packed == null
                ? CompletableFuture.completedFuture(unreached)
                : send(session, packed, home)
                        .thenApply(outcome -> outcome instanceof ProgramOutcome.Done done ? done.reply() : unreached);
    }

    /**
     * The attempts of one program, on the scheduler of its session.
     *
     * @param scripts its requests that run a script or function
     * @param texts those that these requests name by their SHA-1
     */
    private record Journey(
            ProgramTravel travel,
            Session session,
            List<Request> scripts,
            List<Bytes> texts,
            boolean writes,
            Supplier<CompletionStage<Reply>> here) {

        CompletionStage<Reply> send(TravellingProgram program, NodeId home, int attempt) {
            Runnable back = scripts.isEmpty()
                    ? () -> {}
                    : travel.ports
                            .scripts()
                            .left(session, scripts, (killer, request) -> travel.kill(killer, request, home));
            return travel.send(session, program, home).thenCompose(outcome -> {
                back.run();
                return switch (outcome) {
                    case ProgramOutcome.Done done -> CompletableFuture.completedFuture(take(done));
                    case ProgramOutcome.Lost _ when writes -> CompletableFuture.completedFuture(lostAt(home));
                    case ProgramOutcome.Lost _ -> again(program, home, NotBegun.UNABLE, attempt);
                    case NotBegun why -> again(program, home, why, attempt);
                };
            });
        }

        private Reply take(ProgramOutcome.Done done) {
            session.caller().adopt(done.footprint());
            if (!done.compiled().isEmpty()) {
                travel.ports.scripts().returned(session, scripts, done.compiled());
            }
            return done.reply();
        }

        private CompletionStage<Reply> again(TravellingProgram program, NodeId tried, NotBegun why, int attempt) {
            NodeId home = travel.otherHome();
            if (home == null || attempt == MAX_ATTEMPTS || (why == NotBegun.UNABLE && home.equals(tried))) {
                return here.get();
            }
            return send(why == NotBegun.LACKS_SCRIPT ? program.with(texts) : program, home, attempt + 1);
        }

        private static Reply lostAt(NodeId home) {
            return new Reply.Failed(ErrorCodes.UNKNOWN + " The outcome is unknown. The script or transaction was sent"
                    + " to node " + home + ", which has not answered.");
        }
    }
}
