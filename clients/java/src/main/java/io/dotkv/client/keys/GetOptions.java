package io.dotkv.client.keys;

import io.dotkv.proto.replication.v1.GetRequest;
import java.util.Collection;

/** What a get asks for besides its key. Immutable. */
public final class GetOptions {
    /** All values, as the replicas of the consistency level have them. */
    public static final GetOptions DEFAULT = new GetOptions(GetRequest.getDefaultInstance());

    final GetRequest template;

    private GetOptions(GetRequest template) {
        this.template = template;
    }

    /** The answer reflects all that this context covers, at any level and through any node. */
    public GetOptions withContext(Context context) {
        return new GetOptions(
                template.toBuilder().setContext(context.required()).build());
    }

    /**
     * A majority has the answer before it is returned, so that no later read at {@code QUORUM} returns anything older.
     * That costs a write if the replicas differ.
     */
    public GetOptions monotonic() {
        return new GetOptions(template.toBuilder().setMonotonic(true).build());
    }

    /** Only the values with these dots, as {@link Siblings#leftOut} lists them. No dots mean all values. */
    public GetOptions withDots(Collection<String> dots) {
        return new GetOptions(template.toBuilder().clearDots().addAllDots(dots).build());
    }
}
