package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One of the numbers from 1 on. It stands for the strict keys or for its own available ones, as the cluster has agreed.
 */
final class NumberedDatabase implements Database {
    private final Databases databases;
    private final Database available;
    private final Database strict;

    NumberedDatabase(Databases databases, int number) {
        this.databases = databases;
        this.available = new AvailableDatabase(databases, number);
        this.strict = new StrictDatabase(databases, number);
    }

    @Override
    public int number() {
        return available.number();
    }

    @Override
    public boolean isStrict() {
        return number() == databases.strictNumber();
    }

    @Override
    public CompletionStage<List<Executed>> run(Requester caller, List<Command> commands) {
        Failure refusal = databases.enter(caller, number());
        return refusal == null
                ? of(caller).run(caller, commands)
                : CompletableFuture.completedFuture(
                        List.of(Errors.executed(commands.getFirst(), new Result.NotApplied<>(refusal))));
    }

    @Override
    public CompletionStage<Reply> run(Requester caller, Scope scope, KeyProgram program) {
        Failure refusal = databases.enter(caller, number());
        return refusal == null
                ? of(caller).run(caller, scope, program)
                : CompletableFuture.completedFuture(Errors.of(new Result.NotApplied<>(refusal)));
    }

    @Override
    public CompletionStage<Reply> runWhole(Requester caller, Scope scope, KeyProgram program) {
        return databases.enter(caller, number()) == null
                ? of(caller).runWhole(caller, scope, program)
                : run(caller, scope, program);
    }

    @Override
    public boolean latches(Requester caller, Scope scope) {
        return databases.enter(caller, number()) == null && of(caller).latches(caller, scope);
    }

    @Override
    public boolean batches(Requester caller, Scope scope) {
        return databases.enter(caller, number()) == null && of(caller).batches(caller, scope);
    }

    @Override
    public CompletionStage<List<Reply>> runScripts(Requester caller, List<ScopedProgram> scripts) {
        return databases.enter(caller, number()) == null
                ? of(caller).runScripts(caller, scripts)
                : Database.super.runScripts(caller, scripts);
    }

    private Database of(Requester caller) {
        return caller.isStrict(number()) ? strict : available;
    }
}
