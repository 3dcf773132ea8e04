package io.dotkv.redis.session;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What to use instead of the commands and subcommands of Valkey that have no true answer in DotKV. */
public final class Alternatives {
    /* Each line has names as COMMAND LIST spells them, or the prefix of a module, and the advice for all of them. */
    private static final String TABLE = """
            save bgsave: DotKV writes no RDB file. Use `dotkv backup create` or `dotkv dump`.
            bgrewriteaof: The storage compacts its files by itself. Use `dotkv backup create` for a copy of the data.
            shutdown: Use SIGTERM to stop a node, and `dotkv cluster leave` to take it out of its cluster.
            swapdb: Use SELECT in the clients to change over to the other database, or MOVE for single keys.
            migrate: Use DUMP and RESTORE, or `dotkv import` to copy a whole Redis into DotKV.
            restore-asking: Use RESTORE, since every node takes every key.
            clusterscan: Use SCAN, which lists the keys of all nodes.
            asking cluster: Every node takes every key. Use --redis-cluster for clients in cluster mode, and `dotkv cluster` to manage nodes.
            replicaof slaveof: Use `dotkv import` to copy a Redis, and `dotkv node --seeds` to add a node.
            sync psync replconf: Use `dotkv watch` to follow changes, and `dotkv dump` to copy the data.
            failover: Every node takes writes. Use another node, or a Sentinel client that changes over by itself.
            debug: Use OBJECT and MEMORY USAGE to inspect a key, or `dotkv explain` to see its replicas.
            pfdebug pfselftest: Use PFCOUNT for the estimate of a HyperLogLog, and GET for its bytes.
            acl|setuser acl|deluser acl|users acl|list acl|getuser: Use `dotkv user`, `dotkv role` and `dotkv token`.
            acl|load acl|save: The cluster stores its users by itself. Use `dotkv user` to change them.
            acl|dryrun: Roles are granted for keys, and not for commands. Use `dotkv role list` to see them.
            acl|log: Use the audit log of the node, which has the refused requests.
            client|pause: Clients of other nodes would go on. Use `dotkv role revoke` to stop the writes of a user.
            client|no-touch: Every read counts for eviction. Use OBJECT or MEMORY USAGE to inspect a key without that.
            client|import-source: Use `dotkv import`, which copies keys with their expiry.
            command|getkeysandflags: Use COMMAND GETKEYS for the keys, and COMMAND INFO to see whether the command writes.
            config|rewrite: Use the options of `dotkv node`. The cluster keeps the limits of caches by itself.
            latency|graph: Use LATENCY HISTORY, which has the same samples.
            memory|stats memory|doctor memory|malloc-stats: Use INFO memory, or the metrics of the node.
            memory|purge: A node gives unused memory back by itself. Use --memory-mib to limit it.
            module|load module|loadex module|unload: DotKV has no modules. Use FUNCTION LOAD to add commands in Lua.
            json.*: DotKV has no modules. Use SET for a whole document, and a script with cjson to change a part of it.
            ft.* search.*: DotKV has no modules. Use sets and sorted sets as indexes, or a search engine beside DotKV.
            ts.*: DotKV has no modules. Use a stream or a sorted set for a time series.
            bf.* cf.*: DotKV has no modules. Use a set, or BITFIELD for a filter of your own.
            cms.* topk.* tdigest.*: DotKV has no modules. Use a sorted set for counts and ranks, or PFADD for distinct items.
            graph.*: DotKV has no modules. Use a set for the edges of each node.
            cl.throttle: DotKV has no modules. Use a script with INCR and PEXPIRE for a rate limit.
            vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim: DotKV has no vector sets. Use a vector database beside it.
            arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset: DotKV has no arrays. Use a list, or a hash whose fields are the indexes.
            delex digest: This command is of Redis 8. Use DELIFEQ, or SET with IFEQ, which compare whole values.
            increx: This command is of Redis 8. Use INCRBY and PEXPIRE in a script or transaction.
            xnack: This command is of Redis 8. Use XCLAIM with IDLE to let another consumer take an entry.
            xcfgset xidmprecord: This command is of Redis 8. Use ids of your own in XADD to refuse duplicates.
            hotkeys: This command is of Redis 8. Use MONITOR to see which keys are busy.
            trimslots: This command is of Redis 8. Use `dotkv cluster` to manage nodes, which move their data by themselves.
            script|debug: There is no debugger. Use MONITOR to see the commands of a script, or redis.log in the script.
            """;

    private static final Map<String, String> BY_NAME = TABLE.lines()
            .map(line -> line.split(": ", 2))
            .flatMap(row -> Stream.of(row[0].split(" ", -1)).map(name -> Map.entry(name, row[1])))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private Alternatives() {}

    /**
     * An error with the advice for a name such as {@code swapdb} or {@code acl|log}, if there is any. The advice comes
     * last, since libraries recognize an error by its beginning.
     */
    public static String appendedTo(String error, String name) {
        String advice = BY_NAME.getOrDefault(name, BY_NAME.get(name.substring(0, name.indexOf('.') + 1) + "*"));
        return advice == null
                ? error
                : error + (error.endsWith(" ") ? "- " : error.endsWith(".") ? " " : ". ") + advice;
    }

    /** The error for a command that DotKV lacks, at least in this form. */
    public static Reply.Failed unknownCommand(Request request) {
        return RequestRules.unknown(request);
    }

    /** The error for a subcommand that a command, named in lower case, does not have. */
    public static CommandException unknownSubcommand(String command, Bytes subcommand) {
        return new CommandException(appendedTo(
                "ERR unknown subcommand '" + Argument.shown(subcommand) + "'. Try " + Ascii.toUpperCase(command)
                        + " HELP.",
                command + "|" + Argument.option(subcommand)));
    }
}
