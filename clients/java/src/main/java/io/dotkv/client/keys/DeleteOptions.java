package io.dotkv.client.keys;

import io.dotkv.client.internal.KeySettings;
import io.dotkv.proto.replication.v1.DeleteRequest;

/** What a delete says besides its key. Immutable. */
public final class DeleteOptions {
    /** Deletes all that the coordinating replica has of the key, also its data types. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(DeleteRequest.getDefaultInstance());

    final DeleteRequest template;

    private DeleteOptions(DeleteRequest template) {
        this.template = template;
    }

    /** Deletes exactly the plain values that this context covers. Concurrent values stay. */
    public DeleteOptions withContext(Context context) {
        return new DeleteOptions(
                template.toBuilder().setContext(context.required()).build());
    }

    /** As {@link PutOptions#withRequestId}. */
    public DeleteOptions withRequestId(String id) {
        return new DeleteOptions(template.toBuilder()
                .setRequestId(KeySettings.checkedRequestId(id))
                .clearRetry()
                .build());
    }

    /** As {@link PutOptions#asRetryOf}. */
    public DeleteOptions asRetryOf(String id) {
        return new DeleteOptions(
                withRequestId(id).template.toBuilder().setRetry(true).build());
    }
}
