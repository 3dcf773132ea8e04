package io.dotkv.security;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.api.Watch;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One operation of each type. */
final class SampleOperations {

    private SampleOperations() {}

    /** The types that implement a sealed one, at any depth. */
    static Stream<Class<?>> typesOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(SampleOperations::typesOf)
                : Stream.of(type);
    }

    static List<Operation<?>> all(String key) {
        return Stream.of(
                        reading(key),
                        writing(key),
                        onLeases(),
                        operating(),
                        restoring(),
                        List.<Operation<?>>of(
                                new FeedOperation.ListGroups(new ListRequest(Bytes.EMPTY, "", 1, 0)),
                                new AdminOperation.GetRegionLag(),
                                new CountCopies(new TreeMap<>(), 1, 0),
                                new ListFewKeys(List.of(0), Consistency.ONE, 0),
                                new CommitCommands(new StagedWrites(false), Consistency.ONE, 1, 0, new ProgramEpochs()),
                                new SpillCommands(new StagedWrites(true), Consistency.ONE, 1, 0, new ProgramEpochs()),
                                new Operation.Session()))
                .flatMap(List::stream)
                .toList();
    }

    /** These need the role read for the key. */
    static List<Operation<?>> reading(String text) {
        Key key = Key.of(text);
        Operation.Read get = new Operation.Read(key, Consistency.ONE, 0);
        return List.of(
                get,
                new Operation.ReadContent(get),
                new Operation.Scan(key.bytes(), Optional.empty(), 1, Consistency.ONE, 0),
                new Operation.Explain(key),
                new Operation.Authorize(get.access()),
                new Operation.Invalid<>(new Failure(Failure.Reason.INVALID_REQUEST, "No."), get.access()),
                new BatchOperation.GetMany(List.of(get), Portion.USUAL_BYTES),
                new BatchOperation.CombineSets(
                        BatchOperation.Combination.UNION,
                        List.of(new BatchOperation.Operand(new Operation.ReadContent(get), false))),
                new StrictOperation.Get(key.bytes(), 0),
                new StrictOperation.ScanGroups(key.bytes(), "", 1, 0),
                new FeedOperation.Follow(
                        new FeedFilter(FeedFilter.Mode.STATES, key.bytes(), false),
                        false,
                        new Watch.FromNow(),
                        0,
                        false,
                        new AnswerSink<>(AnswerSpace.UNLIMITED, _ -> new CompletableFuture<>())),
                new FeedOperation.Commit(key.bytes(), "", 0),
                new FeedOperation.ReadAt(key, 1, 0));
    }

    /** These need the role write for the key. */
    static List<Operation<?>> writing(String text) {
        Bytes key = Bytes.utf8(text);
        Operation.Write delete =
                new Operation.Write(new Key(key), Optional.empty(), Optional.empty(), Consistency.ONE, "r", 0);
        return List.of(
                delete,
                new BatchOperation.WriteMany(List.of(delete)),
                command(Command.of(Verbs.named("set"), new Key(key), key)),
                new StrictOperation.Transact(Transaction.of(new Transaction.Delete(key)), List.of(), "", 0),
                new StrictOperation.Next(key, 1, 0, 0, 0),
                new LockOperation.Lock(new LockOperation.Claim(key, 1, "lease", ""), 0, 0),
                new LockOperation.Unlock(key, "lease", 0),
                new LockOperation.GetHolders(key, 0),
                new LockOperation.ListLocks(new ListRequest(key, "", 1, 0)),
                new FeedOperation.DeleteGroup(key, 0));
    }

    private static RunCommands command(Command command) {
        return new RunCommands(List.of(command), Consistency.ONE, new CommandId(1, 1), 0, false, 0);
    }

    /** Writes whose result tells about the value of the key. */
    static List<Operation<?>> revealing(String text) {
        Bytes key = Bytes.utf8(text);
        Transaction.Change delete = new Transaction.Delete(key);
        Mutation<ContextToken> ifAbsent = new Mutation.Replace<>(
                Optional.of(key), Optional.empty(), 0, new Mutation.Expected(true, false, false));
        return List.of(
                new Operation.Write(new Key(key), ifAbsent, Consistency.ONE, "r", 0),
                command(Command.of(Verbs.named("incr"), new Key(key))),
                new StrictOperation.Transact(Transaction.of(delete, new Transaction.Exists(key)), List.of(), "", 0),
                new StrictOperation.Transact(Transaction.of(delete), List.of(key), "", 0),
                new StrictOperation.Transact(
                        Transaction.of(new Transaction.Increment(key, 1, 0, 9, 0)), List.of(), "", 0));
    }

    /** These need the role write for some key. */
    static List<Operation<?>> onLeases() {
        return List.of(
                new StrictOperation.ReadFunctions(Access.Role.WRITE, 0),
                new LockOperation.Grant(1, 0),
                new LockOperation.KeepAlive("lease", 0),
                new LockOperation.Revoke("lease", 0));
    }

    /** These need the role operate. */
    static List<Operation<?>> operating() {
        return List.of(
                new AdminOperation.Scrub(new ScrubJob(Set.of(), 0), _ -> {}),
                new AdminOperation.Converge(Optional.empty()),
                new AdminOperation.PullNow(false),
                new AdminOperation.GetPulls(),
                new BackupOperation.DescribeSource(0),
                new BackupOperation.BeginInstant("", 0),
                new BackupOperation.KeepInstant(1, List.of(), false, 0),
                new BackupOperation.ReadSnapshot("", 0, 0, null, _ -> new CompletableFuture<>()),
                new BackupOperation.RecordBackup("", 1, 0));
    }

    /** These need the role admin. */
    static List<Operation<?>> restoring() {
        RestoreJob job = new RestoreJob(
                "", new BackupOperation.Source("", 1, 0), Bytes.EMPTY, Bytes.EMPTY, RestoreJob.Mode.ONCE, 0);
        return List.of(
                new StrictOperation.WriteFunctions(FunctionCatalog.EMPTY, 0, 0),
                new BackupOperation.BeginRestore(job, 0),
                new BackupOperation.RestoreRows(job, "", 0, List.of(), true, 0));
    }
}
