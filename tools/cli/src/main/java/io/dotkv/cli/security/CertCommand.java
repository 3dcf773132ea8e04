package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.base.Splitter;
import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Retry;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.net.PemReader;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv cert}. */
@Command(
        name = "cert",
        description =
                "Creates, shows and revokes TLS certificates. Begin with create-ca, then create-node for each node.",
        subcommands = {
            CertCommand.CreateAuthorityCommand.class,
            CertCommand.CreateNodeCommand.class,
            CertCommand.CreateClientCommand.class,
            CertCommand.JoinCommand.class,
            CertCommand.ShowCommand.class,
            RevokeCertificateCommand.class,
            UnrevokeCertificateCommand.class,
            ListRevocationsCommand.class
        })
public final class CertCommand extends GroupCommand {

    @Command(
            name = "create-ca",
            description = "Creates the certificate authority of a cluster. Keep its ca.key secret.")
    static final class CreateAuthorityCommand extends CertificateFileCommand {
        @Parameters(index = "0", paramLabel = "FOLDER", description = "Folder for ca.crt and ca.key.")
        private Path folder = Path.of("");

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "The name of the cluster in its certificates. Default: ${DEFAULT-VALUE}.")
        private String cluster = "dotkv";

        @Option(names = "--days", paramLabel = "DAYS", description = "How long it is valid. Default: ${DEFAULT-VALUE}.")
        private int days = 3650;

        @Override
        void run() throws IOException {
            refuse(
                    Files.exists(folder.resolve(CertificateAuthority.KEY))
                            || Files.exists(folder.resolve(TlsFiles.ROOTS)),
                    folder + " has an authority already; choose another folder");
            CertificateAuthority.create(folder, cluster, IssueOptions.validity(days));
            show(folder);
        }
    }

    @Command(
            name = "create-node",
            description = "Creates or renews the certificate of a node. A running node reloads it.")
    static final class CreateNodeCommand extends CertificateFileCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Option(
                names = "--host",
                required = true,
                split = ",",
                paramLabel = "HOST",
                description = "Host names and IP addresses under which clients reach it.")
        private List<String> hosts = new ArrayList<>();

        @Mixin
        private IssueOptions options = new IssueOptions();

        @Override
        void run() throws IOException {
            show(options.issue(true, node, hosts));
        }
    }

    @Command(
            name = "create-client",
            description = "Creates or renews the certificate of a user. dotkv user create adds the user.")
    static final class CreateClientCommand extends CertificateFileCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Mixin
        private IssueOptions options = new IssueOptions();

        @Override
        void run() throws IOException {
            show(options.issue(false, user, List.of()));
        }
    }

    @Command(
            name = "join",
            description = "Gets the certificate of a new node for the join token in --token-file.",
            exitCodeList = {
                ExitCode.LINE_OK,
                ExitCode.LINE_USAGE,
                ExitCode.LINE_UNAVAILABLE,
                ExitCode.LINE_UNKNOWN_OUTCOME,
                ExitCode.LINE_REFUSED,
                ExitCode.LINE_INTERNAL
            })
    static final class JoinCommand extends CertificateFileCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The name of the new node.")
        private String node = "";

        @Option(
                names = "--host",
                required = true,
                split = ",",
                paramLabel = "HOST",
                description = "Host names and IP addresses under which clients reach it.")
        private List<String> hosts = new ArrayList<>();

        @Option(
                names = "--out",
                required = true,
                paramLabel = "FOLDER",
                description = "Folder for ca.crt, tls.crt and tls.key. A certificate in it is replaced.")
        private Path out = Path.of("");

        @Mixin
        private ClientOptions options = new ClientOptions();

        @Override
        void run() throws IOException {
            List<String> parts =
                    Splitter.on('.').splitToList(options.credentials().token());
            refuse(parts.size() != 2, "--token-file needs the output of dotkv cluster join-token");
            String roots = new String(Base64.getUrlDecoder().decode(parts.get(1)), StandardCharsets.UTF_8);
            Credentials trust = Credentials.trusting(PemReader.certificates(roots, "the join token"));
            PrivateFiles.createFolders(out);
            KeyPair key = CertificateAuthority.newKey();
            try (DotKv db = Connection.open(options.endpoints(), options.timeout(), trust)) {
                String certificate =
                        db.withRetry(Retry.ROUNDS).admin().security().join(parts.get(0), node, hosts, key.getPublic());
                TlsFiles.write(out, roots, certificate, key.getPrivate());
            }
            show(out);
        }
    }

    @Command(name = "show", description = "Shows names, serial numbers, expiry and issuers.")
    static final class ShowCommand extends CertificateFileCommand {
        @Parameters(index = "0", paramLabel = "PATH", description = "A certificate, or a folder of them.")
        private Path path = Path.of("");

        @Override
        void run() throws IOException {
            show(path);
        }
    }
}
