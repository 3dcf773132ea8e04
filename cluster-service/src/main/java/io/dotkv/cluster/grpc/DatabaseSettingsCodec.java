package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.proto.cluster.v1.Database;
import io.dotkv.proto.cluster.v1.GetDatabasesResponse;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import io.dotkv.proto.cluster.v1.ProposeRequest.ChangeRule;
import io.dotkv.proto.cluster.v1.ProposeRequest.HandOverDatabase;

/** The settings of databases and their changes, between messages and the core. */
final class DatabaseSettingsCodec {

    private DatabaseSettingsCodec() {}

    static GetDatabasesResponse encode(ClusterState state) {
        KeyspaceSettings settings = state.settings().value();
        RuleState rules = state.layout().ruleState();
        RuleState.Pending change = rules.change();
        GetDatabasesResponse.Builder response = GetDatabasesResponse.newBuilder()
                .setRevision(state.settings().revision())
                .setObjection(rules.objection());
        for (int number = 0; number < DatabaseKeys.COUNT; number++) {
            Database.Builder database = response.addDatabasesBuilder()
                    .setNumber(number)
                    .setPartitionBy(rules.current().of(number).toString())
                    .setNextPartitionBy(
                            change != null && change.database() == number
                                    ? change.target().toString()
                                    : "")
                    .setStrict(number == settings.strictDatabase())
                    .setRegion(settings.region(number).region())
                    .setMaxBytes(settings.cache(number).maxBytes())
                    .setEvictionPolicy(settings.cache(number).policy().toString());
            DatabaseRegion.Handover handover = settings.region(number).handover();
            if (handover != null) {
                database.setNextRegion(handover.target());
                handover.awaited(state).forEach(node -> database.addAwaitedNodes(node.name()));
            }
        }
        return response.build();
    }

    static HandOverDatabase.Builder encode(DatabaseChange change) {
        HandOverDatabase.Builder message = HandOverDatabase.newBuilder().setDatabase(change.database());
        return switch (change) {
            case DatabaseChange.Begin begin -> message.setBefore(begin.before()).setTarget(begin.target());
            case DatabaseChange.Idle idle ->
                message.setHandover(idle.handover()).setIdle(idle.member());
            case DatabaseChange.End end -> message.setHandover(end.handover()).setAborted(end.isAborted());
        };
    }

    /** @throws IllegalArgumentException if the message is no such change */
    static DatabaseChange decode(HandOverDatabase message) {
        int database = message.getDatabase();
        return switch (message.getStepCase()) {
            case TARGET -> new DatabaseChange.Begin(database, message.getBefore(), message.getTarget());
            case IDLE -> new DatabaseChange.Idle(database, message.getHandover(), message.getIdle());
            case ABORTED -> new DatabaseChange.End(database, message.getHandover(), message.getAborted());
            case STEP_NOT_SET -> throw new IllegalArgumentException("the step of the handover is missing");
        };
    }

    static ChangeRule.Builder encode(RuleChange change) {
        ChangeRule.Builder message = ChangeRule.newBuilder();
        return switch (change) {
            case RuleChange.Begin begin ->
                message.setDatabase(begin.database())
                        .setBefore(begin.before().toString())
                        .setTarget(begin.target().toString());
            case RuleChange.Close close ->
                message.setId(close.id()).setClose(ProposeRequest.Nothing.getDefaultInstance());
            case RuleChange.Finish finish -> message.setId(finish.id()).setSurveyed(finish.surveyed());
            case RuleChange.Abort abort -> message.setId(abort.id()).setObjection(abort.why());
        };
    }

    /** @throws IllegalArgumentException if the message is no such change */
    static RuleChange decode(ChangeRule message) {
        return switch (message.getStepCase()) {
            case TARGET ->
                new RuleChange.Begin(
                        message.getDatabase(),
                        PartitionRule.named(message.getBefore()),
                        PartitionRule.named(message.getTarget()));
            case CLOSE -> new RuleChange.Close(message.getId());
            case SURVEYED -> new RuleChange.Finish(message.getId(), message.getSurveyed());
            case OBJECTION -> new RuleChange.Abort(message.getId(), WireText.reason(message.getObjection()));
            case STEP_NOT_SET -> throw new IllegalArgumentException("the step of the change is missing");
        };
    }
}
