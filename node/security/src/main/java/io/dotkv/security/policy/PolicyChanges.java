package io.dotkv.security.policy;

import static io.dotkv.tls.DeniedException.require;

import com.google.protobuf.util.Timestamps;
import com.google.rpc.Code;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.proto.security.v1.CertificateId;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Limits;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.User;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.RevocationList;
import io.dotkv.tls.Secrets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Applies changes to a policy, or refuses with a {@link DeniedException}. Expired tokens are dropped on the way. Pure.
 */
public final class PolicyChanges {
    /** A subject of OpenID Connect has up to 255 ASCII characters, and may get a prefix. */
    private static final Pattern NAME = Pattern.compile("[!-~]{1,320}");

    private static final int MAX_CHANGES = 1000;
    private static final int MAX_USES = 1000;

    private final Policy.Builder policy;
    private final SortedMap<String, User.Builder> users = new TreeMap<>();
    private final Map<String, Token> tokens = new LinkedHashMap<>();

    private PolicyChanges(Policy before) {
        policy = before.toBuilder().clearUsers().clearTokens();
        before.getUsersList().forEach(user -> users.put(user.getName(), user.toBuilder()));
        before.getTokensList().forEach(token -> tokens.put(Secrets.id(token.getSha256()), token));
    }

    /** The policy after all changes. */
    public static Policy apply(Policy before, List<Change> changes, long wallMillis) {
        require(changes.size() <= MAX_CHANGES, "a request has at most " + MAX_CHANGES + " changes");
        PolicyChanges draft = new PolicyChanges(before);
        changes.forEach(draft::change);
        draft.users.values().forEach(draft.policy::addUsers);
        draft.tokens.values().stream()
                .filter(token -> !Secrets.isExpired(token, wallMillis))
                .forEach(draft.policy::addTokens);
        Policy after = draft.policy.build();
        require(
                hasAdmin(after) || !after.getEnabled(),
                "the cluster would have no admin; grant that role to another user first");
        return after;
    }

    private static boolean hasAdmin(Policy policy) {
        return policy.getUsersList().stream()
                .flatMap(user -> user.getGrantsList().stream())
                .anyMatch(grant -> grant.getRole() == Role.ADMIN);
    }

    private void change(Change change) {
        switch (change.getKindCase()) {
            case ENABLE -> {
                require(change.getEnable(), "security cannot be disabled");
                policy.setEnabled(true);
            }
            case CREATE_USER ->
                users.computeIfAbsent(
                        checked(change.getCreateUser()),
                        name -> User.newBuilder().setName(name));
            case DELETE_USER -> {
                users.remove(user(change.getDeleteUser()).getName());
                tokens.values().removeIf(token -> token.getUser().equals(change.getDeleteUser()));
            }
            case GRANT ->
                change.getGrant()
                        .getGrantsList()
                        .forEach(grant -> grant(user(change.getGrant().getName()), canonical(grant)));
            case REVOKE ->
                change.getRevoke()
                        .getGrantsList()
                        .forEach(grant -> revoke(user(change.getRevoke().getName()), canonical(grant)));
            case SET_LIMITS -> {
                Limits limits = change.getSetLimits().getLimits();
                require(
                        limits.getRequestsPerSecond() >= 0 && limits.getBytesInFlight() >= 0,
                        "a limit is negative or too large");
                user(change.getSetLimits().getName()).setLimits(limits);
            }
            case CREATE_TOKEN -> create(change.getCreateToken());
            case REVOKE_TOKEN -> require(tokens.remove(change.getRevokeToken()) != null, "no token has that id");
            case REVOKE_CERTIFICATE ->
                RevocationList.revoke(
                        policy,
                        CertificateId.newBuilder()
                                .setSerial(change.getRevokeCertificate())
                                .build());
            case REVOKE_ISSUED_CERTIFICATE -> {
                require(!change.getRevokeIssuedCertificate().getIssuer().isBlank(), "the issuer is missing");
                RevocationList.revoke(policy, change.getRevokeIssuedCertificate());
            }
            case UNREVOKE_CERTIFICATE -> RevocationList.unrevoke(policy, change.getUnrevokeCertificate());
            case KIND_NOT_SET -> require(false, "a change is empty");
        }
    }

    private static String checked(String name) {
        require(
                NAME.matcher(name).matches(),
                "the name of a user has 1 to 320 printable ASCII characters, and no space");
        return name;
    }

    private User.Builder user(String name) {
        require(users.containsKey(checked(name)), "there is no user " + name);
        return Objects.requireNonNull(users.get(name));
    }

    /** With its role in one field and its databases in order, so that equal grants compare equal. */
    private static Grant canonical(Grant grant) {
        boolean isAsShown = grant.getRole() == Role.ROLE_UNSPECIFIED && grant.getDatabasesCount() > 0;
        int role = isAsShown ? grant.getRoleInDatabasesValue() : grant.getRoleValue();
        require(
                grant.getDatabasesList().stream().allMatch(number -> number >= 0 && number < DatabaseKeys.COUNT),
                "a database has a number from 0 to 15");
        require(
                grant.getDatabasesCount() == 0 || (role != Role.ADMIN_VALUE && role != Role.OPERATE_VALUE),
                "the roles admin and operate are for all databases");
        return grant.toBuilder()
                .setRoleValue(role)
                .clearRoleInDatabases()
                .clearDatabases()
                .addAllDatabases(new TreeSet<>(grant.getDatabasesList()))
                .build();
    }

    private static void grant(User.Builder user, Grant grant) {
        switch (grant.getRole()) {
            case ADMIN, OPERATE -> require(grant.getPrefix().isEmpty(), "the roles admin and operate have no prefix");
            case READ, WRITE, READ_WRITE ->
                require(grant.getPrefixBytes().size() <= Key.MAX_BYTES, "the prefix is longer than a key");
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> require(false, "a grant has no role");
        }
        require(user.getGrantsCount() < MAX_CHANGES, "a user has at most " + MAX_CHANGES + " roles");
        if (!user.getGrantsList().contains(grant)) {
            user.addGrants(grant);
        }
    }

    private static void revoke(User.Builder user, Grant grant) {
        int index = user.getGrantsList().indexOf(grant);
        require(index >= 0, "user " + user.getName() + " has no grant of exactly this role and prefix");
        user.removeGrants(index);
    }

    private void create(Token token) {
        require(token.getSha256().matches("[0-9a-f]{64}"), "the hash of a token has 64 lowercase hexadecimal digits");
        require(Timestamps.isValid(token.getExpiresAt()), "expires_at is not a time");
        if (token.getUses() == 0) {
            var _ = user(token.getUser());
        } else {
            require(
                    token.getUser().isEmpty()
                            && token.hasExpiresAt()
                            && token.getUses() > 0
                            && token.getUses() <= MAX_USES,
                    "a join token has an expiry, 1 to " + MAX_USES + " uses, and no user");
        }
        Token before = tokens.putIfAbsent(
                Secrets.id(token.getSha256()), token.toBuilder().clearUsedBy().build());
        require(
                before == null || before.toBuilder().clearUsedBy().build().equals(token),
                "another token has that hash");
    }

    /** The policy after a node has used a join token. The same certificate counts once. */
    public static Policy join(AccessPolicy before, String secret, String nodeAndSerial, long wallMillis) {
        Token token = before.token(secret, wallMillis)
                .filter(each -> each.getUsedByCount() < each.getUses()
                        || each.getUsedByList().contains(nodeAndSerial))
                .orElseThrow(() -> new DeniedException(
                        Code.UNAUTHENTICATED, "INVALID_TOKEN", "The join token is unknown, expired or used up."));
        Policy policy = before.message();
        return token.getUsedByList().contains(nodeAndSerial)
                ? policy
                : policy.toBuilder()
                        .setTokens(
                                policy.getTokensList().indexOf(token),
                                token.toBuilder().addUsedBy(nodeAndSerial))
                        .build();
    }
}
