package io.dotkv.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.kernel.testkit.Until;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How make gets its tools on a machine without them and without git. The tools and their makers are stand-ins. */
@Tag("integration")
final class GetToolsTest {
    private static final String BARE = "unset JAVA_HOME; export HOME=\"$PWD/my home\" PATH=$PWD/path; ";

    private static final String STAND_INS = """
            set -e
            mkdir path 'my home' tools
            ln -s $(type -P awk bash cat cksum cp curl dirname find getconf grep gzip ln make mkdir mktemp rm sed \\
              sha256sum shasum tail tar touch wget) path
            program() { mkdir -p "${1%/*}"; printf '#!/bin/sh\\necho %s\\n' "$2" >"$1"; chmod +x "$1"; }
            program path/uname 'Linux x86_64'
            cd tools
            program jdk/bin/java 'fetched java "$@"'
            program jdk/bin/javac ''
            echo 'JAVA_VERSION="25.0.1"' >jdk/release
            mkdir -p mac/Contents
            cp -R jdk mac/Contents/Home
            program maven/bin/mvn 'Apache Maven 3.10.3 on "$JAVA_HOME" "$@"'
            program valkey/bin/valkey-server 'Valkey server v=9.1.0'
            program valkey/bin/valkey-cli 'fetched redis-cli'
            program ./grpcurl 'fetched grpcurl'
            for tool in *; do tar -czf $tool.tgz $tool; done
            """;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Boolean> sendsSecondHalf = CompletableFuture.completedFuture(true);

    @TempDir
    private Path folder;

    private Path cache;
    private Distribution machine;
    private ServerSocket makers;

    @BeforeEach
    void prepare() throws Exception {
        makers = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        Thread.ofPlatform().daemon().start(this::serve);
        cache = folder.toRealPath().resolve("my home/.cache/dotkv");
        machine = Distribution.in(folder);
        assertThat(machine.run(STAND_INS).err()).isEmpty();
        assumeTrue(has("curl") || has("wget"), "curl or wget is installed");
        for (String file : List.of("Makefile", ".mvn/get", ".mvn/mvn", ".mvn/find-jdk", "system-tests/releases/list")) {
            machine.script(file, Files.readString(Repository.ROOT.resolve(file)));
        }
        machine.script("pom.xml", "<module>one</module>\n");
        Files.createDirectories(folder.resolve("one/src/main"));
        // The usual places of a JDK are moved to where this machine has none.
        for (String file : List.of(".mvn/find-jdk", "dist/libexec/java.sh")) {
            String script = Files.readString(folder.resolve(file));
            machine.script(file, script.replaceAll("([ {,}])/(usr|opt|home|Library)\\b", "$1/nowhere/$2"));
        }
        pinStandIns();
    }

    private void pinStandIns() throws Exception {
        StringBuilder pins = new StringBuilder();
        List<String> lines = Files.readAllLines(Repository.ROOT.resolve(".mvn/downloads"));
        for (String line : lines.subList(1, lines.size())) {
            assertThat(line).matches("\\S+ +\\S+ +[0-9a-f]{64} https://\\S+");
            String[] words = line.split(" +", -1);
            String file = (line.matches("jdk +macos.*") ? "mac" : words[0]) + ".tgz";
            byte[] sum = MessageDigest.getInstance("SHA-256").digest(archive(file));
            String url = "http://127.0.0.1:" + makers.getLocalPort() + "/" + file + "?" + words[1];
            pins.append(String.join(" ", words[0], words[1], HexFormat.of().formatHex(sum), url + "\n"));
        }
        machine.script(".mvn/downloads", pins.toString());
    }

    private byte[] archive(String name) throws IOException {
        return Files.readAllBytes(folder.resolve("tools").resolve(name));
    }

    private void serve() {
        try (Socket client = makers.accept()) {
            Thread.ofPlatform().daemon().start(this::serve);
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            String target = head.getFirst().split(" ", -1)[1];
            byte[] body = archive(target.substring(1, target.indexOf('?')));
            int half = body.length / 2;
            OutputStream out = client.getOutputStream();
            out.write(("HTTP/1.0 200 OK\r\nContent-Length: " + body.length + "\r\n\r\n").getBytes(US_ASCII));
            out.write(body, 0, half);
            requests.add(target);
            if (sendsSecondHalf.join()) {
                out.write(body, half, body.length - half);
            }
        } catch (IOException closed) {
            // The test has ended the server or the client.
        }
    }

    @AfterEach
    void stop() throws Exception {
        sendsSecondHalf.complete(false);
        makers.close();
        // JUnit would warn about each link.
        machine.run("rm -r path");
    }

    @ParameterizedTest
    @CsvSource({
        "Linux x86_64, linux-x86_64",
        "Linux aarch64, linux-arm64",
        "Darwin x86_64, macos-x86_64",
        "Darwin arm64, macos-arm64"
    })
    void eachPlatformGetsItsDownloads(String uname, String platform) throws Exception {
        Files.delete(folder.resolve("path/uname"));
        machine.script("path/uname", "#!/bin/sh\necho " + uname);

        assertThat(output(".mvn/get jdk grpcurl && dist/bin/dotkv version && ~/.cache/dotkv/bin/grpcurl"))
                .contains("fetched java", "fetched grpcurl");
        assertThat(requests).hasSize(2).allMatch(request -> request.endsWith(platform));
    }

    @Test
    void toolsThatAreTooOldAreReplacedOnce() throws Exception {
        machine.script("path/mvn", "#!/bin/sh\necho Apache Maven 3.9.16");
        machine.script("path/valkey-server", "#!/bin/sh\necho Valkey server v=8.1.1");
        machine.script("my home/.jdks/old/bin/javac", "");
        machine.script("my home/.jdks/old/release", "JAVA_VERSION=\"21.0.1\"\n");
        machine.script("probe", "probe: test-tools\n\t@valkey-server; $(MVN) goal\n");

        assertThat(output("make -f Makefile -f probe probe"))
                .contains("getting a JDK 25 from http", "getting Maven", "getting Valkey", "into " + cache)
                .contains("v=9.1.0", "Maven 3.10.3 on " + cache + "/jdk");
        assertThat(output("make test-tools")).isEmpty();
        assertThat(requests).hasSize(3);
    }

    @Test
    void nothingIsFetchedForHelpOrCleanOrIfTheMachineHasTheTools() throws Exception {
        assertThat(output("make help clean")).contains("list the targets");
        assertThat(output("JAVA_HOME=$PWD/tools/jdk PATH+=:$PWD/tools/maven/bin:$PWD/tools/valkey/bin make test-tools"))
                .isEmpty();
        assertThat(cache).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"micromamba", "mamba", "conda"})
    void aClientOfCondaForgeComesFirstAndTheMakersHaveWhatItLacks(String client) throws Exception {
        machine.script("path/" + client, """
                #!/bin/sh
                case $* in *'-c conda-forge openjdk=25') ;; *) exit 1 ;; esac
                until [ "$1" = -p ]; do shift; done
                mkdir -p "$2/lib" && cp -R tools/jdk "$2/lib/jvm"
                """);

        assertThat(output("make jdk && dist/bin/dotkv version"))
                .contains("getting a JDK 25 from conda-forge with " + client, "fetched java");
        assertThat(requests).containsExactly("/maven.tgz?all");
    }

    @Test
    void aDownloadWithAnotherChecksumIsRefused() throws Exception {
        Files.write(folder.resolve("tools/maven.tgz"), archive("jdk.tgz"));

        assertThat(refusal(".mvn/get maven")).contains("Maven 3.10 (the download does not have the pinned checksum)");
        assertThat(attempts()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"curl, wget", "wget, curl"})
    void aCutDownloadLeavesNothingAndTheNextOneWorks(String program, String other) throws Exception {
        assumeTrue(has(program), program + " is installed");
        Files.deleteIfExists(folder.resolve("path/" + other));
        sendsSecondHalf = CompletableFuture.completedFuture(false);
        assertThat(refusal(".mvn/get jdk")).contains("a JDK 25 (the download failed)");
        assertThat(attempts()).isZero();

        sendsSecondHalf = CompletableFuture.completedFuture(true);
        assertThat(output(".mvn/mvn")).contains("Maven 3.10.3");
    }

    @Test
    void twoMakesAtOnceBothGetTheTools() throws Exception {
        sendsSecondHalf = new CompletableFuture<>();
        Process both = machine.start(BARE + "make test-tools & make test-tools && wait $!");
        Until.isTrue("both download the JDK", () -> requests.size() == 2);
        sendsSecondHalf.complete(true);

        Run run = machine.ended(both);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(output("make test-tools")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TERM, 0", "KILL, 1"})
    void anInterruptedRunDoesNotHinderTheNext(String signal, int left) throws Exception {
        sendsSecondHalf = new CompletableFuture<>();
        Process run = machine.start(BARE + "set -m; .mvn/get jdk & wait");
        Until.isTrue("the download has begun", () -> requests.size() == 1);
        output("kill -" + signal + " -- -"
                + run.children().findFirst().orElseThrow().pid());
        machine.ended(run);
        assertThat(cache.resolve("jdk")).doesNotExist();
        assertThat(attempts()).isEqualTo(left);

        sendsSecondHalf.complete(true);
        output("touch -c -t 202001010000 ~/.cache/dotkv/tools/*/unfinished; .mvn/get jdk");
        assertThat(attempts()).isOne();
    }

    @Test
    void toolsThatWereDeletedFromTheCacheAreFetchedAgain() throws Exception {
        assertThat(output("make jdk && rm -r ~/.cache/dotkv/tools && .mvn/mvn")).contains("Maven 3.10.3");
        assertThat(requests).hasSize(4);
    }

    @Test
    void offlineOneLineSaysWhatToInstallAndNoTestRuns() throws Exception {
        machine.script("path/conda", "#!/bin/sh\necho many; echo lines >&2; exit 1");
        makers.close();

        assertThat(refusal("make test")).contains("Please install a JDK 25", "Maven 3.10", "Valkey 9.1");
    }

    @Test
    void theDemoStartsWithoutItsClientsAndSaysWhereFetchedOnesAre() throws Exception {
        machine.script("bin/dotkv", "#!/bin/sh\necho started $1");
        String demo = "make -o node-launcher/target/dotkv/lib/dotkv.jar demo 2>&1";
        machine.script("path/uname", "#!/bin/sh\necho Darwin arm64");
        assertThat(output(demo))
                .contains("Please install Valkey 9.1 (there is no client of conda-forge", "started demo");

        machine.script("path/uname", "#!/bin/sh\necho Linux x86_64");
        assertThat(output("eval \"$(" + demo + " | grep -o 'export .*')\"; redis-cli; grpcurl"))
                .isEqualTo("fetched redis-cli\nfetched grpcurl\n");
    }

    @Test
    void onlyOnTheFetchedJdkMavenGetsTheCertificatesOfTheMachine() throws Exception {
        machine.script("machine.pem", "");
        String mvn = " SSL_CERT_FILE=machine.pem .mvn/mvn";

        assertThat(output(mvn)).contains("TrustStore.java machine.pem", "-Djavax.net.ssl.trustStore=" + cache);
        assertThat(output("JAVA_HOME=$PWD/tools/jdk" + mvn)).doesNotContain("trustStore");
        assertThat(output("MAVEN_OPTS=-Djavax.net.ssl.trustStore=own" + mvn)).doesNotContain("trustStore");
    }

    private boolean has(String program) {
        return Files.exists(folder.resolve("path").resolve(program));
    }

    private long attempts() throws IOException {
        try (Stream<Path> folders = Files.list(cache.resolve("tools"))) {
            return folders.count();
        }
    }

    private String output(String lines) throws Exception {
        Run run = machine.run(BARE + lines);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    /** The one line of a failure, beside that with which make ends. */
    private String refusal(String lines) throws Exception {
        Run run = machine.run(BARE + lines);
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.out().lines()).allMatch(line -> line.startsWith("getting "));
        assertThat(run.err().lines().filter(line -> !line.startsWith("make: ***")))
                .hasSize(1);
        return run.err();
    }
}
