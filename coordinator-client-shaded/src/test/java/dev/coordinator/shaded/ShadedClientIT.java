package dev.coordinator.shaded;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.net.ssl.KeyManagerFactory;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** The jar works in any application, whichever libraries that has. */
final class ShadedClientIT {

    private static Path jar = Path.of("");

    @TempDir
    Path folder;

    @BeforeAll
    static void findJar() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            jar = files.filter(file -> file.getFileName()
                            .toString()
                            .matches("coordinator-client-shaded-.*(?<!-sources|-javadoc)\\.jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Every class of a library that the application's class path has is broken, so using a single one would fail. */
    @Test
    void itUsesNoLibraryOfTheApplication() throws Exception {
        Path certificate = folder.resolve("n.crt");
        try (GrantingNode plain = GrantingNode.atPort(InsecureServerCredentials.create());
                GrantingNode encrypted = GrantingNode.atPort(selfSigned(certificate));
                GrantingNode local = GrantingNode.atSocket(folder.resolve("api.sock"))) {
            Path testClasses = Path.of("target", "test-classes");
            String output = run(
                    javaTool("java"),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    brokenLibraries() + File.pathSeparator + testClasses + File.pathSeparator + jar,
                    Application.class.getName(),
                    certificate.toString(),
                    plain.endpoint(),
                    "tls:" + encrypted.endpoint(),
                    local.endpoint());

            assertThat(output.lines()).containsExactly("primary 7", "primary 7", "primary 7");
            assertThat(folder.resolve("errors"))
                    .as("warnings of the JVM about native access or Unsafe")
                    .content()
                    .doesNotContain("WARNING: A restricted method", "sun.misc.Unsafe");
        }
    }

    @Test
    void aRedeploymentFreesTheClassLoader() throws Exception {
        Path certificate = folder.resolve("n.crt");
        try (GrantingNode node = GrantingNode.atPort(selfSigned(certificate))) {
            String output = run(
                    javaTool("java"),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:SoftRefLRUPolicyMSPerMB=0",
                    "-cp",
                    "target/test-classes",
                    ApplicationServer.class.getName(),
                    jar.toString(),
                    certificate.toString(),
                    "tls:" + node.endpoint());

            assertThat(output.lines()).containsExactly("primary 7", "collected");
        }
    }

    @Test
    void itContainsNothingOutsideItsOwnPackages() throws IOException {
        try (JarFile content = new JarFile(jar.toFile())) {
            assertThat(content.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .contains(
                            "dev/coordinator/client/Coordinator.class",
                            "dev/coordinator/job/internal/JobPlanner.class",
                            "dev/coordinator/client/shaded/text/internal/PemFile.class",
                            "META-INF/LICENSE",
                            "META-INF/licences/THIRD-PARTY.md")
                    .allMatch(name -> name.startsWith("dev/coordinator/client/")
                            // The starter uses these two by their own names.
                            || name.startsWith("dev/coordinator/time/")
                            || name.startsWith("dev/coordinator/job/internal/")
                            || name.matches("META-INF/(MANIFEST.MF|LICENSE|NOTICE)")
                            || name.matches("META-INF/(licences|native-image/dev.coordinator)/.+")
                            || name.matches(
                                    "META-INF/services/(dev.coordinator.client.shaded|reactor.blockhound)\\..+"));
        }
    }

    @Test
    void theSettingsForNativeImagesNameTheRenamedClasses() throws Exception {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            assertThat(Files.readString(content.getPath(
                            "META-INF/native-image/dev.coordinator/netty-buffer/native-image.properties")))
                    .contains("dev.coordinator.client.shaded.io.netty.buffer.")
                    .doesNotContain("=io.netty.", ",io.netty.");
        }
    }

    /** Also reads the service files, which must name classes of the jar. */
    @Test
    void itIsAModule() {
        assertThat(ModuleFinder.of(jar).findAll())
                .extracting(ModuleReference::descriptor)
                .allMatch(module -> module.isAutomatic() && module.name().equals("dev.coordinator.client"))
                .hasSize(1);
    }

    @Test
    void applicationsGetOnlyAnnotationsWithIt() throws Exception {
        NodeList dependencies = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new File("dependency-reduced-pom.xml"))
                .getElementsByTagName("dependency");

        assertThat(Stream.iterate(0, i -> i < dependencies.getLength(), i -> i + 1)
                        .map(i -> (Element) dependencies.item(i))
                        .filter(dependency -> !text(dependency, "scope").equals("test"))
                        .map(dependency -> text(dependency, "artifactId")))
                .containsExactly("jspecify");
    }

    private static String text(Element parent, String child) {
        return parent.getElementsByTagName(child).item(0).getTextContent();
    }

    /** Returns a jar with the names of all top-level classes that the client uses. None can be loaded. */
    private Path brokenLibraries() throws IOException {
        Path broken = folder.resolve("libraries.jar");
        Set<String> names = new TreeSet<>();
        for (String library : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (library.endsWith(".jar")) {
                try (JarFile content = new JarFile(library)) {
                    content.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches("(io|com/google|dev/coordinator/(v1|text))/[^$]+\\.class"))
                            .forEach(names::add);
                }
            }
        }
        try (OutputStream file = Files.newOutputStream(broken);
                ZipOutputStream zip = new ZipOutputStream(file)) {
            for (String name : names) {
                zip.putNextEntry(new ZipEntry(name));
            }
        }
        assertThat(names)
                .contains(
                        "com/google/protobuf/Message.class",
                        "com/google/common/base/Preconditions.class",
                        "io/netty/channel/Channel.class",
                        "io/grpc/Channel.class");
        return broken;
    }

    /** Returns credentials for 127.0.0.1, and writes their certificate to this file. */
    private ServerCredentials selfSigned(Path certificate) throws Exception {
        String password = "password";
        Path store = folder.resolve("n.p12");
        List<String> keyStore = List.of("-alias", "n", "-keystore", store.toString(), "-storepass", password);
        keytool(keyStore, "-genkeypair", "-keyalg", "EC", "-dname", "CN=n", "-ext", "san=ip:127.0.0.1");
        keytool(keyStore, "-exportcert", "-rfc", "-file", certificate.toString());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password.toCharArray()), password.toCharArray());
        return TlsServerCredentials.newBuilder()
                .keyManager(keys.getKeyManagers())
                .build();
    }

    private void keytool(List<String> keyStore, String... arguments) throws IOException, InterruptedException {
        run(Stream.of(Stream.of(javaTool("keytool")), Stream.of(arguments), keyStore.stream())
                .flatMap(each -> each)
                .toArray(String[]::new));
    }

    private static String javaTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Returns what the program printed; its errors too if it fails. */
    private String run(String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Path errors = folder.resolve("errors");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        assertThat(process.exitValue())
                .as(Files.readString(output) + Files.readString(errors))
                .isZero();
        return Files.readString(output);
    }
}
