package io.dotkv.security.policy;

import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.User;
import io.dotkv.tls.RevocationList;
import io.dotkv.tls.Secrets;
import java.util.Map;
import java.util.Optional;

/** One revision of the policy, with indexes for the checks of a call. Immutable. */
public final class AccessPolicy {
    private final AccessRecord agreed;
    private final Policy message;
    private final Map<String, User> users;
    private final Map<String, Token> tokens;
    private final RevocationList revocations;

    AccessPolicy(AccessRecord agreed) throws InvalidProtocolBufferException {
        this.agreed = agreed;
        message = Policy.parseFrom(agreed.policy().array());
        users = Maps.uniqueIndex(message.getUsersList(), User::getName);
        tokens = Maps.uniqueIndex(message.getTokensList(), Token::getSha256);
        revocations = new RevocationList(message);
    }

    AccessRecord agreed() {
        return agreed;
    }

    public long revision() {
        return agreed.revision();
    }

    public Policy message() {
        return message;
    }

    public Optional<User> user(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /** The token with this secret, unless it has expired. */
    public Optional<Token> token(String secret, long wallMillis) {
        return Optional.ofNullable(tokens.get(Secrets.hash(secret)))
                .filter(token -> !Secrets.isExpired(token, wallMillis));
    }

    public RevocationList revocations() {
        return revocations;
    }
}
