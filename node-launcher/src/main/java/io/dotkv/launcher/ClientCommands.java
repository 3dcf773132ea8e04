package io.dotkv.launcher;

import io.dotkv.cli.backup.BackupCommand;
import io.dotkv.cli.backup.RestoreCommand;
import io.dotkv.cli.cluster.ClusterCommand;
import io.dotkv.cli.cluster.ScrubCommand;
import io.dotkv.cli.collections.CollectionCommand;
import io.dotkv.cli.collections.HashCommand;
import io.dotkv.cli.collections.ListCommand;
import io.dotkv.cli.collections.SetCommand;
import io.dotkv.cli.collections.SortedSetCommand;
import io.dotkv.cli.collections.StreamCommand;
import io.dotkv.cli.context.ContextCommand;
import io.dotkv.cli.feed.HistoryCommand;
import io.dotkv.cli.feed.WatchCommand;
import io.dotkv.cli.keys.CombineCommand;
import io.dotkv.cli.keys.CountCommand;
import io.dotkv.cli.keys.DeleteCommand;
import io.dotkv.cli.keys.ExpireCommand;
import io.dotkv.cli.keys.ExplainCommand;
import io.dotkv.cli.keys.GetCommand;
import io.dotkv.cli.keys.PutCommand;
import io.dotkv.cli.keys.ReadCommand;
import io.dotkv.cli.keys.ScanCommand;
import io.dotkv.cli.keys.TtlCommand;
import io.dotkv.cli.keys.UpdateCommand;
import io.dotkv.cli.node.NodeConfigCommand;
import io.dotkv.cli.security.CertCommand;
import io.dotkv.cli.security.RoleCommand;
import io.dotkv.cli.security.SecurityCommand;
import io.dotkv.cli.security.TokenCommand;
import io.dotkv.cli.security.UserCommand;
import io.dotkv.cli.shell.ShellCommand;
import io.dotkv.cli.strict.LeaseCommand;
import io.dotkv.cli.strict.LockCommand;
import io.dotkv.cli.strict.NextCommand;
import io.dotkv.cli.strict.StrictCommand;
import io.dotkv.launcher.precheck.PrecheckCommand;
import io.dotkv.transfer.DumpCommand;
import io.dotkv.transfer.LoadCommand;
import io.dotkv.transfer.compare.CompareCommand;
import io.dotkv.transfer.redis.ImportCommand;
import java.util.List;

/** The commands that call a cluster. */
final class ClientCommands {
    /** In the order of the help. */
    static final List<Class<?>> ALL = List.of(
            NodeConfigCommand.class,
            PutCommand.class,
            GetCommand.class,
            DeleteCommand.class,
            ScanCommand.class,
            CountCommand.class,
            ExplainCommand.class,
            UpdateCommand.class,
            ReadCommand.class,
            CombineCommand.class,
            SetCommand.class,
            HashCommand.class,
            SortedSetCommand.class,
            ListCommand.class,
            StreamCommand.class,
            CollectionCommand.class,
            TtlCommand.class,
            ExpireCommand.Change.class,
            ExpireCommand.Remove.class,
            WatchCommand.class,
            HistoryCommand.class,
            StrictCommand.class,
            NextCommand.class,
            LockCommand.class,
            LeaseCommand.class,
            ClusterCommand.class,
            CertCommand.class,
            SecurityCommand.class,
            UserCommand.class,
            RoleCommand.class,
            TokenCommand.class,
            LoadCommand.class,
            DumpCommand.class,
            PrecheckCommand.class,
            ImportCommand.class,
            CompareCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            ScrubCommand.class,
            ContextCommand.class,
            ShellCommand.class);

    private ClientCommands() {}

    /** Whether all of these commands usually call a node. */
    static boolean callNodes(List<Class<?>> commands) {
        return ALL.containsAll(commands)
                && !commands.contains(CertCommand.class)
                && !commands.contains(CompareCommand.class)
                && !commands.contains(PrecheckCommand.class)
                && !commands.contains(ContextCommand.class);
    }
}
