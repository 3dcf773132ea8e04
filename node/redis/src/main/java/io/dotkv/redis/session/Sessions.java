package io.dotkv.redis.session;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import io.dotkv.replication.api.RequestContext;
import org.jspecify.annotations.Nullable;

/** Opens the sessions of a node. Any thread. */
public final class Sessions {

    private final Databases databases;
    private final CommandTable commands;
    private final CommandObserver observer;

    public Sessions(Databases databases) {
        this(databases, new CommandTable(), CommandObserver.NONE);
    }

    public Sessions(Databases databases, CommandTable commands, CommandObserver observer) {
        this.observer = observer;
        this.commands = commands;
        this.databases = databases;
    }

    public CommandTable commands() {
        return commands;
    }

    CommandObserver observer() {
        return observer;
    }

    public Databases databases() {
        return databases;
    }

    /**
     * @param scheduler on which the session and its connection are used
     * @param context null if the client has to authenticate
     */
    public Session open(ReplyChannel connection, Scheduler scheduler, @Nullable RequestContext context) {
        Requester caller = databases.newRequester(scheduler);
        caller.context(context);
        return new Session(this, connection, caller);
    }
}
