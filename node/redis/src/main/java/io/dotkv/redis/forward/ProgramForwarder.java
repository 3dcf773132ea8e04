package io.dotkv.redis.forward;

import io.dotkv.bus.Bus;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.ProgramRoute;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.IssuedTicket;
import io.dotkv.security.Voucher;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the programs of this node's clients to the home. A program that has surely changed nothing there is sent
 * again, to the node that is the home by then, or runs at this node. If the answer is lost, the receipt of the program
 * has its reply, or shows that it has changed nothing. Any thread.
 */
public final class ProgramForwarder implements ProgramRoute {

    /**
     * The most attempts to forward a program: the first one, and a retry for each of the three reasons in {@link
     * NotBegun}. These are that the home cannot be reached or cannot run the program, that the program has arrived too
     * late, and that the home lacks the text of a script.
     */
    private static final int MAX_ATTEMPTS = 4;

    private final ForwardingPorts ports;
    private final Databases databases;
    private final ConcurrentHashMap<NodeId, HomeStream> streams = new ConcurrentHashMap<>();

    public ProgramForwarder(ForwardingPorts ports, Databases databases) {
        this.ports = ports;
        this.databases = databases;
    }

    @Override
    public CompletionStage<Reply> run(
            Session session, ClientProgram program, Scope scope, Supplier<CompletionStage<Reply>> here) {
        ports.home().countProgram();
        NodeId home = otherHome(program, scope);
        Bus bus = ports.bus();
        if (home == null
                || ForwardingRules.holdsPrograms(session)
                || ForwardingRules.outlivesHome(program, scope)
                || (bus != null && bus.isOverloaded())) {
            return here.get();
        }
        List<Request> scripts = ForwardingRules.scriptsOf(program, session.commands());
        List<Bytes> texts = scripts == null || scripts.isEmpty()
                ? List.of()
                : ports.scripts().textsOf(session, scripts);
        ForwardedProgram packed = pack(session, program);
        return scripts == null || texts == null || packed == null
                ? here.get()
                : new Forwarding(this, session, scripts, texts, scope, here).send(packed, home, 1);
    }

    /** The home, if it is another node; null if programs run at this node. */
    private @Nullable NodeId otherHome(ClientProgram program, Scope scope) {
        NodeId home = ports.home()
                .hostOf(databases.settings().level(), program.database(), scope.keys())
                .orElse(null);
        return ports.self().equals(home) ? null : home;
    }

    /** Adds what the home needs to run a program. Null if this node cannot vouch for the client's user at the home. */
    private @Nullable ForwardedProgram pack(Session session, ClientProgram program) {
        Voucher user = ports.users().vouchFor(session.context().caller());
        if (user == null) {
            return null;
        }
        ForwardedProgram.Client client = new ForwardedProgram.Client(
                user, session.context().peer().get(), session.caller().copies(), session.slowMicros());
        return new ForwardedProgram(program, ForwardedProgram.Terms.of(databases, ports.bus()), client, List.of());
    }

    /** The stage completes on the session's scheduler. */
    private CompletionStage<ProgramOutcome> send(Session session, SentProgram program, NodeId home) {
        HomeStream stream = streams.get(home);
        if (stream == null || stream.isOver()) {
            stream = streams.compute(
                    home,
                    (_, old) -> old == null || old.isOver() ? HomeStream.open(home, ports, databases.clock()) : old);
        }
        return session.caller().onScheduler(stream.send(program));
    }

    private CompletionStage<Reply> kill(Session session, Request request, NodeId home) {
        Reply unreached = Reply.Failed.notApplied("The script runs at node " + home + ", which has not answered.");
        ForwardedProgram packed = pack(session, new ClientProgram(0, request));
        return packed == null
                ? CompletableFuture.completedFuture(unreached)
                : send(session, new SentProgram(packed, session::endedAtHome, ports.bus()), home)
                        .thenApply(outcome -> outcome instanceof ProgramOutcome.Done done ? done.reply() : unreached);
    }

    /**
     * The attempts of one program, on the scheduler of its session.
     *
     * @param scripts the program's requests that run a script or function
     * @param texts the texts of the scripts that these requests name by their SHA-1
     */
    private record Forwarding(
            ProgramForwarder forwarder,
            Session session,
            List<Request> scripts,
            List<Bytes> texts,
            Scope scope,
            Supplier<CompletionStage<Reply>> here) {

        CompletionStage<Reply> send(ForwardedProgram program, NodeId home, int attempt) {
            Runnable back = scripts.isEmpty()
                    ? () -> {}
                    : forwarder
                            .ports
                            .scripts()
                            .left(session, scripts, (killer, request) -> forwarder.kill(killer, request, home));
            IssuedTicket ticket = ticketFor(program.program());
            SentProgram sent = new SentProgram(
                    ticket == null ? program : program.under(ticket.ticket()),
                    session::endedAtHome,
                    forwarder.ports.bus());
            CompletionStage<ProgramOutcome> ended =
                    forwarder.send(session, sent, home).whenComplete((_, _) -> back.run());
            if (ticket != null) {
                ended = ended.thenCompose(outcome -> sent.hasTicket() && isInDoubt(outcome, program.program(), home)
                                ? new ReceiptOutcome(session, sent, scope, outcome).find(ticket)
                                : CompletableFuture.completedFuture(outcome))
                        .whenComplete((_, _) -> ticket.end());
            }
            return ended.thenCompose(outcome -> switch (outcome) {
                case ProgramOutcome.Done _
                when !scope.writes() && isInDoubt(outcome, program.program(), home) ->
                    again(program, home, NotBegun.UNABLE, attempt);
                case ProgramOutcome.Done done -> CompletableFuture.completedFuture(take(done));
                case ProgramOutcome.Lost _ when scope.writes() -> CompletableFuture.completedFuture(lostAt(home));
                case ProgramOutcome.Lost _ -> again(program, home, NotBegun.UNABLE, attempt);
                case NotBegun _ when sent.hasPublished() -> CompletableFuture.completedFuture(lostAt(home));
                case NotBegun why -> again(program, home, why, attempt);
            });
        }

        private @Nullable IssuedTicket ticketFor(ClientProgram program) {
            Consistency level = forwarder.databases.settings().level();
            return scope.writes()
                    ? forwarder
                            .ports
                            .home()
                            .ticketFor(level, program.database(), scope.keys())
                            .orElse(null)
                    : null;
        }

        /** A home that is cut off or stops can still answer, with an error that the next home would not give. */
        private boolean isInDoubt(ProgramOutcome outcome, ClientProgram program, NodeId tried) {
            if (!(outcome instanceof ProgramOutcome.Done done)) {
                return outcome instanceof ProgramOutcome.Lost;
            }
            Reply first = program.isPipeline() && done.reply() instanceof Reply.Items each
                    ? each.items().getFirst()
                    : done.reply();
            return Reply.hasCause(first, Reply.Cause.UNKNOWN)
                    || (Reply.isFault(first) && !tried.equals(forwarder.otherHome(program, scope)));
        }

        private Reply take(ProgramOutcome.Done done) {
            session.caller().adopt(done.footprint());
            if (!done.compiled().isEmpty()) {
                forwarder.ports.scripts().returned(session, scripts, done.compiled());
            }
            return done.reply();
        }

        private CompletionStage<Reply> again(ForwardedProgram program, NodeId tried, NotBegun why, int attempt) {
            NodeId home = forwarder.otherHome(program.program(), scope);
            if (home == null || attempt == MAX_ATTEMPTS || (why == NotBegun.UNABLE && home.equals(tried))) {
                return here.get();
            }
            return send(why == NotBegun.LACKS_SCRIPT ? program.with(texts) : program, home, attempt + 1);
        }

        private static Reply lostAt(NodeId home) {
            return Reply.Failed.unknown("The outcome is unknown. The script or transaction was sent" + " to node "
                    + home + ", which has not answered.");
        }
    }
}
