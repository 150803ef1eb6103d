package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.dist.Unpacked.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The installed archive has each library once: the server takes those that coordctl also needs from its jar. */
@Tag("operations")
final class LibrariesIT {

    private static final String NATIVE = ".*\\.(so|a|dll|jnilib|dylib)";

    /** What the build leaves out on purpose: the protos of Google's products, and parts of Netty and Guava. */
    private static final String UNUSED =
            "com/google/(?!api/(AnnotationsProto|[A-Za-z]*Http)|rpc/[^/]+$|protobuf/|common/|gson/|thirdparty/).*"
                    + "|io/netty/handler/(ipfilter|pcap|traffic|codec/(rtsp|serialization|socks|spdy))/.*"
                    + "|io/netty/handler/codec/compression/(Bzip2|FastLz|Lz).*"
                    + "|com/google/common/(eventbus|graph)/.*";

    /** The build gives these classes a newer format. */
    private static final String UPGRADED = "picocli/.*";

    @TempDir
    private static Path scratch;

    private static Unpacked product;

    @BeforeAll
    static void unpack() throws Exception {
        product = new Unpacked(scratch);
    }

    @Test
    void noClassOrNativeLibraryIsShippedTwice() throws Exception {
        assertThat(codeIn(product.file("lib"))).extracting(ZipEntry::getName).doesNotHaveDuplicates();
    }

    /** Most tests start nodes from the source tree, where each library is a jar of its own. */
    @Test
    void installedServerHasTheSameClassesAsTheBuiltOne() throws Exception {
        Map<String, Long> checksums = new HashMap<>();
        codeIn(product.file("lib")).forEach(entry -> checksums.put(entry.getName(), entry.getCrc()));

        assertThat(codeIn(Path.of("../coordinator-server/target/dist/lib")))
                .hasSizeGreaterThan(10_000)
                .filteredOn(entry -> !entry.getName().matches(NATIVE + "|" + UNUSED + "|" + UPGRADED))
                .filteredOn(entry -> checksums.getOrDefault(entry.getName(), -1L) != entry.getCrc())
                .as("classes that are missing or differ")
                .isEmpty();
    }

    @Test
    void nativeLibrariesAreForLinuxOnTwoArchitectures() throws Exception {
        // RocksDB, BoringSSL and epoll.
        assertThat(nativeLibrariesIn(product.file("lib")))
                .hasSize(6)
                .allMatch(name -> name.matches(".*(linux|epoll).?(x86.|aarch_?)?64.*so"));
    }

    @ParameterizedTest
    @CsvSource({"x86_64, .*(x86_|linux)64\\.so", "aarch64, .*aarch_?64\\.so"})
    void archiveForOneArchitectureHasOnlyItsLibrariesAndAtMostFortyMegabytes(String architecture, String library)
            throws Exception {
        Path folder = Files.createDirectory(scratch.resolve(architecture));
        Path archive = scratch.resolve(architecture + ".tar.gz");

        Ended made = product.run(
                "sh",
                "-ec",
                "../deploy/package/one-architecture \"$1\" \"$2\" >\"$3\"; tar -xzf \"$3\" --strip-components 1 -C \"$4\"",
                "sh",
                product.archive().toString(),
                architecture,
                archive.toString(),
                folder.toString());

        assertThat(made).isEqualTo(new Ended(0, ""));
        assertThat(Files.size(archive)).isLessThanOrEqualTo(40_000_000);
        assertThat(nativeLibrariesIn(folder.resolve("lib/server"))).hasSize(3).allMatch(name -> name.matches(library));
    }

    @Test
    void bothJarsRunWithoutTheirLaunchScripts() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path server = product.file("lib/server/coordinator-server-" + product.version() + ".jar");
        Path alone = Files.copy(product.file("lib/coordctl.jar"), scratch.resolve("copied.jar"));

        assertThat(product.run(java, "-jar", server.toString(), "--version"))
                .isEqualTo(new Ended(0, "coordinator-server " + product.version() + "\n"));
        assertThat(product.run(java, "-jar", alone.toString(), "--version"))
                .isEqualTo(new Ended(0, "coordctl " + product.version() + "\n"));
    }

    private static List<String> nativeLibrariesIn(Path folder) throws IOException {
        return codeIn(folder).stream()
                .map(ZipEntry::getName)
                .filter(name -> name.matches(NATIVE))
                .toList();
    }

    /** The classes and native libraries of all jars below a folder. */
    private static List<ZipEntry> codeIn(Path folder) throws IOException {
        List<ZipEntry> code = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".jar")).toList()) {
                try (ZipFile jar = new ZipFile(file.toFile())) {
                    jar.stream()
                            .filter(entry -> entry.getName().matches(".*\\.class|" + NATIVE))
                            .filter(entry -> !entry.getName().endsWith("module-info.class"))
                            .forEach(code::add);
                }
            }
        }
        return code;
    }
}
