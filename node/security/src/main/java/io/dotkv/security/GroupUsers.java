package io.dotkv.security;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.feed.GroupUser;

/** Tells consumer groups who calls. Their owners are data, which the access table does not read. */
public final class GroupUsers {
    private GroupUsers() {}

    /** The caller of the present call, as a user of this group. Only a cluster without users lets anonymous ones in. */
    public static GroupUser of(Bytes group) {
        Caller caller = Caller.KEY.get();
        return caller.kind() == Caller.Kind.ANONYMOUS
                ? GroupUser.ANONYMOUS
                : new GroupUser(
                        caller.user().getName(), caller.has(AccessLevel.WRITE, ByteString.copyFrom(group.array())));
    }
}
