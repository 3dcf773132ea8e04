package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.net.HostPort;
import io.dotkv.net.Passwords;
import io.dotkv.security.SecuritySettings;
import io.dotkv.security.SecuritySettings.Audience;
import io.dotkv.tls.NodeCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a node for TLS, authentication, the audit log and connections. */
public final class SecurityOptions {
    private static final String PASSWORD_VARIABLE = "DOTKV_PASSWORD";

    @Option(
            names = "--certs",
            paramLabel = "FOLDER",
            description =
                    "Require TLS and credentials. The folder has ca.crt, tls.crt and tls.key, which are reloaded when they change. See dotkv cert.")
    private @Nullable Path certs;

    @Option(
            names = "--insecure",
            fallbackValue = "true",
            description =
                    "Let everybody who reaches the port do everything, without TLS, unless there is a password. Together with --certs: until dotkv security enable.")
    private boolean isInsecure;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Require this password on all ports, also without TLS. Further lines have further passwords that are accepted. The file is reloaded when it changes. DOTKV_PASSWORD takes the password itself.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--password-optional",
            fallbackValue = "true",
            description = "Still serve callers without the password, while a running cluster gets its first one.")
    private boolean isPasswordOptional;

    /** No option takes it, since other users can list the arguments of a process. */
    private String passwordVariable = "";

    @Option(
            names = "--ca",
            paramLabel = "FOLDER",
            description = "Issue certificates for join tokens, with the key of the authority in this folder.")
    private @Nullable Path authority;

    @Option(
            names = "--jwt-keys",
            paramLabel = "FILE",
            description = "Accept JWTs that a key of this JSON Web Key Set has signed. It is reloaded when it changes.")
    private @Nullable Path jwtKeys;

    @Option(names = "--jwt-issuer", paramLabel = "TEXT", description = "The claim iss that a JWT must have.")
    private String jwtIssuer = "";

    @Option(
            names = "--jwt-audience",
            paramLabel = "TEXT",
            description = "The claim aud that a JWT must have. Default: the cluster in the certificate.")
    private @Nullable String jwtAudience;

    @Option(
            names = "--jwt-user-prefix",
            paramLabel = "TEXT",
            description =
                    "The user of a JWT is this text and its subject, such as oidc:alice. Without one, the issuer can name any user, also an admin.")
    private @Nullable String jwtUserPrefix;

    @Option(
            names = "--health-for",
            paramLabel = "WHOM",
            description = "Who may call the gRPC health service: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Audience health = Audience.ANYONE;

    @Option(
            names = "--reflection-for",
            paramLabel = "WHOM",
            description = "Who may call gRPC reflection: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Audience reflection = Audience.USERS;

    @Option(
            names = "--audit-log",
            paramLabel = "FOLDER",
            description = "Folder of the audit log. Default: audit in the data folder.")
    private @Nullable Path auditFolder;

    @Option(
            names = "--audit-writes",
            paramLabel = "PREFIX",
            description = "Record who writes the keys with this prefix. May be repeated.")
    private List<String> auditedPrefixes = new ArrayList<>();

    @Option(
            names = "--max-connections-per-address",
            paramLabel = "COUNT",
            description =
                    "Maximum number of connections from one IP address. Default: 1000 with --certs, else no limit.")
    private @Nullable Integer connectionsPerAddress;

    /** Takes the variable with the password, which counts unless there is a file. */
    void useVariables(EnvironmentDefaults environment) {
        passwordVariable = environment.variable(PASSWORD_VARIABLE);
    }

    private boolean hasPassword() {
        return passwordFile != null || !passwordVariable.isEmpty();
    }

    private Optional<SecuritySettings.Password> password() {
        refuse(
                isPasswordOptional && !hasPassword(),
                "--password-optional needs --password-file or " + PASSWORD_VARIABLE);
        // Not named, since it may be a password that was given by mistake.
        refuse(passwordFile != null && Files.notExists(passwordFile), "--password-file must name a file that exists");
        try {
            return !hasPassword()
                    ? Optional.empty()
                    : Optional.of(new SecuritySettings.Password(
                            passwordFile == null
                                    ? Passwords.in(passwordVariable, PASSWORD_VARIABLE)
                                    : Passwords.in(passwordFile),
                            // A pipe can be read only once.
                            Optional.ofNullable(passwordFile).filter(Files::isRegularFile),
                            isPasswordOptional));
        } catch (IOException e) {
            throw new UsageException((passwordFile == null ? "" : "--password-file: ") + e.getMessage());
        }
    }

    /** The name of the node in its certificate. */
    Optional<String> nodeName() {
        try {
            return certs == null
                    ? Optional.empty()
                    : Optional.of(NodeCertificates.nameIn(certs).name());
        } catch (IOException e) {
            throw new UsageException("--certs: " + e.getMessage());
        }
    }

    /** Refuses an address that would be open to other machines by accident. */
    void requireProtected(String option, HostPort listen) {
        InetAddress address = listen.socketAddress().getAddress();
        refuse(
                certs == null
                        && !isInsecure
                        && (!hasPassword() || isPasswordOptional)
                        && address != null
                        && !address.isLoopbackAddress(),
                option + " " + listen
                        + " can be reached from other machines. Add --certs FOLDER (see dotkv cert --help), --password-file FILE, or --insecure, which lets everybody read, change and delete all data");
    }

    /** The settings that the options make, or a usage error if they do not fit a node. */
    public SecuritySettings settings(String node, HostPort listen) {
        requireProtected("--listen", listen);
        boolean audits = auditFolder != null || !auditedPrefixes.isEmpty();
        refuse(
                certs == null && (authority != null || jwtKeys != null || (audits && !hasPassword())),
                "--ca, --jwt-keys, --audit-log and --audit-writes need --certs; the last two also work with a password");
        refuse((jwtKeys == null) != jwtIssuer.isEmpty(), "--jwt-keys and --jwt-issuer need each other");
        refuse(jwtKeys == null && jwtUserPrefix != null, "--jwt-user-prefix needs --jwt-keys");
        refuse(
                jwtUserPrefix != null && !jwtUserPrefix.matches("[A-Za-z0-9._@:/|-]{0,64}"),
                "--jwt-user-prefix has at most 64 letters, digits and characters of ._-@:/|");
        refuse(
                connectionsPerAddress != null && connectionsPerAddress < 1,
                "--max-connections-per-address takes 1 or more");
        nodeName()
                .ifPresent(name -> refuse(
                        !name.equals(node),
                        "this is node " + node + ", and the certificate in " + certs + " is that of node " + name));
        return new SecuritySettings(
                Optional.ofNullable(certs),
                isInsecure,
                password(),
                Optional.ofNullable(authority),
                Optional.ofNullable(jwtKeys)
                        .map(keys -> new SecuritySettings.Jwt(
                                keys, jwtIssuer, Optional.ofNullable(jwtAudience), Optional.ofNullable(jwtUserPrefix))),
                health,
                reflection,
                Optional.ofNullable(auditFolder),
                List.copyOf(auditedPrefixes),
                Optional.ofNullable(connectionsPerAddress));
    }
}
