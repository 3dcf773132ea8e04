package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.collect.ImmutableMap;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command that works on certificate files. */
@Command(exitCodeList = {ExitCode.LINE_OK, ExitCode.LINE_USAGE, ExitCode.LINE_INTERNAL})
abstract class CertificateFileCommand extends ConsoleCommand {
    @Mixin
    private OutputOption output = new OutputOption();

    abstract void run() throws IOException;

    @Override
    public final Integer call() {
        try {
            run();
            return ExitCode.OK;
        } catch (FileSystemException e) {
            throw new UsageException(e.getFile() + " cannot be written");
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Prints the certificates of a file or folder. */
    final void show(Path path) throws IOException {
        List<Path> files = Files.isDirectory(path)
                ? Stream.of(TlsFiles.CERTIFICATE, TlsFiles.ROOTS)
                        .map(path::resolve)
                        .filter(Files::exists)
                        .toList()
                : List.of(path);
        refuse(files.isEmpty(), path + " has no tls.crt and no ca.crt");
        List<Map<String, String>> rows = new ArrayList<>();
        for (Path file : files) {
            PemReader.certificates(file).forEach(each -> rows.add(fields(file, each)));
        }
        if (output.form() == Output.JSON) {
            console.out().println(Json.of(rows));
            return;
        }
        Table table = new Table().row("FILE", "NAME", "HOSTS", "SERIAL", "EXPIRES", "ISSUER");
        rows.forEach(row -> table.row(row.values().toArray(String[]::new)));
        table.printTo(console.out());
    }

    private static Map<String, String> fields(Path file, X509Certificate certificate) {
        return ImmutableMap.of(
                "file",
                file.toString(),
                "name",
                CertificateName.of(certificate)
                        .map(Object::toString)
                        .orElse(certificate.getSubjectX500Principal().getName()),
                "hosts",
                String.join(",", CertificateName.hostsOf(certificate)),
                "serial",
                CertificateName.serialOf(certificate),
                "expiresAt",
                certificate.getNotAfter().toInstant().toString(),
                "issuer",
                certificate.getIssuerX500Principal().getName());
    }
}
