package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import io.dotkv.replication.api.RequestContext;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Opens the sessions of a node. Any thread. */
public final class Sessions {

    private final Databases databases;
    private final CommandTable commands;
    private final CommandObserver observer;
    private final BusyCheck busy;
    private final IntPredicate isFull;
    private ProgramRoute route = ProgramRoute.HERE;
    private Redirection redirection = Redirection.NONE;

    public Sessions(Databases databases) {
        this(databases, new CommandTable(), CommandObserver.NONE, (_, _, _) -> null, _ -> false);
    }

    /** @param isFull tells for the number of a database whether this node knows that the database is full */
    public Sessions(
            Databases databases, CommandTable commands, CommandObserver observer, BusyCheck busy, IntPredicate isFull) {
        this.busy = busy;
        this.isFull = isFull;
        this.observer = observer;
        this.commands = commands;
        this.databases = databases;
    }

    public CommandTable commands() {
        return commands;
    }

    /** Sets where scripts and transactions run. Call this before the first session opens. */
    public void route(ProgramRoute ofPrograms) {
        route = ofPrograms;
    }

    ProgramRoute route() {
        return route;
    }

    /** Sets which errors send a client to another node. Call this before the first session opens. */
    public void redirection(Redirection ofErrors) {
        redirection = ofErrors;
    }

    Redirection redirection() {
        return redirection;
    }

    BusyCheck busy() {
        return busy;
    }

    boolean isFull(int database) {
        return isFull.test(database);
    }

    CommandObserver observer() {
        return observer;
    }

    public Databases databases() {
        return databases;
    }

    /**
     * @param scheduler the only scheduler on which the session and its connection are used
     * @param context null if the client has to authenticate
     */
    public Session open(ReplyChannel connection, Scheduler scheduler, @Nullable RequestContext context) {
        Requester caller = databases.newRequester(scheduler);
        caller.context(context);
        return new Session(this, connection, caller, null);
    }

    /** Opens a session without a connection, for a call that has come by another protocol. */
    public Session openFor(Scheduler scheduler, RequestContext context) {
        return open(new NoConnection(), scheduler, context);
    }

    /** Opens a session without a connection, for one program of another node's client. */
    public Session openFor(RemoteClient remoteClient, Scheduler scheduler, RequestContext context) {
        Requester caller = databases.newRequester(scheduler);
        caller.context(context);
        caller.relay(remoteClient);
        return new Session(this, new NoConnection(), caller, remoteClient);
    }

    private static final class NoConnection implements ReplyChannel {

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {}

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return false;
        }

        @Override
        public void close() {}
    }
}
