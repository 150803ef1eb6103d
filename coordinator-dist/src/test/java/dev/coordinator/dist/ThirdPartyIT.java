package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive names all third-party libraries and contains their licences. */
final class ThirdPartyIT {

    private static final String OWN = "coordinator-";
    private static final Pattern JAR = Pattern.compile("(.+?)-\\d.*\\.jar");
    private static final Pattern ROW =
            Pattern.compile("\\| ([\\w-]+) \\| [\\w.-]+ \\| ([^ ;]+(?: [^(;]+)?)(?: \\(.+|;.+)? \\| `([\\w.-]+)` \\|");

    /** Licences that require only their text and notices, and nothing of the product's own source. */
    private static final Set<String> ACCEPTABLE =
            Set.of("Apache-2.0", "MIT", "BSD-3-Clause", "EPL-2.0", "Bouncy Castle Licence", "CC0-1.0");

    /** Libraries whose POM says only "BSD", which scanners map to the oldest version. */
    private static final Set<String> IMPRECISE_LICENCE = Set.of("asm", "jline-terminal");

    @TempDir
    private static Path scratch;

    private static Unpacked product;

    @BeforeAll
    static void unpack() throws Exception {
        product = new Unpacked(scratch);
    }

    @Test
    void theTableNamesEveryLibraryAndNoOther() throws Exception {
        Set<String> libraries = new TreeSet<>();
        try (Stream<Path> jars = Files.list(product.file("lib/server"))) {
            jars.forEach(jar -> add(libraries, jar));
        }
        String classpath = Files.readString(Path.of("..", "coordinator-cli", "target", "coordctl.classpath"));
        Stream.of(classpath.strip().split(":", -1)).forEach(jar -> add(libraries, Path.of(jar)));

        assertThat(libraries).hasSizeGreaterThan(60).containsExactlyElementsOf(table().keySet());
    }

    private static void add(Set<String> libraries, Path jar) {
        Matcher name = JAR.matcher(jar.getFileName().toString());
        assertThat(name.matches()).as(jar.toString()).isTrue();
        if (!name.group(1).startsWith(OWN)) {
            libraries.add(name.group(1));
        }
    }

    @Test
    void everyLicencePermitsRedistribution() throws Exception {
        assertThat(table().values()).extracting(Row::licence).isSubsetOf(ACCEPTABLE);
    }

    /** Detects a licence that changes with a new version. */
    @ParameterizedTest
    @ValueSource(strings = {"coordinator-server", "coordinator-cli"})
    void tableHasTheLicencesThatTheLibrariesDeclare(String program) throws Exception {
        Map<String, Row> table = table();
        BillOfMaterials bill = BillOfMaterials.read(product.file("sbom/" + program + ".cdx.json"));

        assertThat(bill.components()).hasSizeGreaterThan(20).allSatisfy(library -> {
            assertThat(table).containsKey(library.name());
            if (!IMPRECISE_LICENCE.contains(library.name())) {
                assertThat(library.licences())
                        .as(library.name())
                        .contains(table.get(library.name()).licence());
            }
        });
    }

    @Test
    void sbomOfTheServerListsItsLibraries() throws Exception {
        List<String> jars;
        // LibrariesIT checks that the installed server has the same ones, some of them in coordctl.jar.
        try (Stream<Path> files = Files.list(Path.of("../coordinator-server/target/dist/lib"))) {
            jars = files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith(OWN))
                    .toList();
        }
        BillOfMaterials bill = BillOfMaterials.read(product.file("sbom/coordinator-server.cdx.json"));

        assertThat(bill.components())
                .hasSameSizeAs(jars)
                .allSatisfy(library ->
                        assertThat(jars).anyMatch(jar -> jar.startsWith(library.name() + "-" + library.version())));
    }

    @Test
    void textOfEveryLicenceIsIncluded() throws Exception {
        assertThat(table().values())
                .extracting(Row::text)
                .allSatisfy(text -> assertThat(product.file(text.equals("LICENSE") ? text : "licences/" + text))
                        .isNotEmptyFile());
    }

    @Test
    void jarOfCoordctlContainsTheLicences() throws Exception {
        try (JarFile jar = new JarFile(product.file("lib/coordctl.jar").toFile())) {
            assertThat(jar.getEntry("META-INF/LICENSE")).isNotNull();
            assertThat(jar.getEntry("META-INF/licences/THIRD-PARTY.md")).isNotNull();
            assertThat(jar.getEntry("META-INF/licences/bouncy-castle.txt")).isNotNull();
        }
    }

    /** @param text file with the licence */
    private record Row(String licence, String text) {}

    /** Rows by library. */
    private static Map<String, Row> table() throws IOException {
        Map<String, Row> table = new TreeMap<>();
        Files.readAllLines(product.file("licences/THIRD-PARTY.md")).stream()
                .map(ROW::matcher)
                .filter(Matcher::matches)
                .forEach(row -> table.put(row.group(1), new Row(row.group(2), row.group(3))));
        return table;
    }
}
