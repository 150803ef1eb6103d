package dev.coordinator.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Import rules: packages depend on each other in one direction, and each library is used by one package. */
final class ArchitectureTest {

    private static final String SERVER = "dev.coordinator.server";
    private static final String CLIENT = "dev.coordinator.client";
    private static final String LEASE = "dev.coordinator.lease..";
    private static final String JOBS = "dev.coordinator.job..";

    /** Packages of the server that each of them may import. */
    private static final Map<String, Set<String>> MAY_IMPORT = Map.ofEntries(
            entry("cluster", Set.of()),
            entry("outbox", Set.of()),
            entry("signing", Set.of("cluster")),
            entry("replication", Set.of("cluster", "outbox", "signing")),
            entry("link", Set.of("cluster")),
            entry("membership", Set.of("cluster", "replication", "link")),
            entry("raft", Set.of("cluster", "replication", "membership", "link", "tls")),
            entry("revision", Set.of("cluster", "config", "auth", "tls", "replication")),
            entry("watch", Set.of()),
            entry("outbound", Set.of()),
            entry("webhook", Set.of("outbox", "config", "outbound")),
            entry("metrics", Set.of("outbox", "auth", "webhook")),
            entry(
                    "api",
                    Set.of(
                            "cluster",
                            "outbox",
                            "config",
                            "replication",
                            "membership",
                            "link",
                            "watch",
                            "webhook",
                            "tls",
                            "auth",
                            "revision",
                            "signing")),
            entry("dns", Set.of("cluster", "replication", "auth", "config")),
            entry("config", Set.of("cluster")),
            entry("auth", Set.of("config", "outbound")),
            entry("tls", Set.of("config", "cluster")),
            entry("node", allPackages()));

    /** Packages below {@code api}. Each may import only those after it. */
    private static final List<String> API_ORDER = List.of(
            "listener",
            "event",
            "job",
            "move",
            "query",
            "operation",
            "cluster",
            "backup",
            "checkin",
            "access",
            "setup",
            "call",
            "message",
            "text",
            "jobstatus",
            "work");

    /** Packages of {@code coordinator-host}. Each may import only those after it. */
    private static final List<String> HOST_ORDER = List.of(
            "install",
            "run",
            "cron",
            "group",
            "notify",
            "liveness",
            "startcheck",
            "guard",
            "state",
            "compose",
            "service",
            "agent",
            "cycle",
            "linux");

    /** Packages of the operator's tool. Each may import only those after it. */
    private static final List<String> TOOL_ORDER = List.of(
            "join",
            "bench",
            "setup",
            "certs",
            "completion",
            "bundle",
            "doctor",
            "top",
            "fleet",
            "backup",
            "cluster",
            "operation",
            "watch",
            "instance",
            "pool",
            "job");

    /** Libraries and generated code that only one package of the server may use. */
    private static final Map<String, String> USED_ONLY_BY = Map.ofEntries(
            entry("com.alipay..", "raft"),
            entry("org.rocksdb..", "raft"),
            entry("io.grpc..", "api"),
            entry("com.google.gson..", "api"),
            entry("io.netty.handler.codec.dns..", "dns"),
            entry("dev.coordinator.v1..", "api"),
            entry("dev.coordinator.journal.v1..", "replication.codec"),
            entry("dev.coordinator.revision.v1..", "revision"),
            entry("io.prometheus..", "metrics"),
            entry("com.nimbusds..", "auth"));

    private static final JavaClasses PRODUCT = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/test-classes/"))
            .importPackages(SERVER, CLIENT, "dev.coordinator.lease", "dev.coordinator.job");

    @Test
    void everyClassIsInAKnownPackage() {
        check(classes()
                .that()
                .resideInAPackage(SERVER + "..")
                .should()
                .resideInAnyPackage(
                        allPackages().stream().map(ArchitectureTest::within).toArray(String[]::new)));
    }

    @ParameterizedTest
    @MethodSource("allPackages")
    void packagesImportOnlyWhatTheyMay(String importer) {
        Set<String> forbidden = allPackages();
        forbidden.remove(importer);
        forbidden.removeAll(MAY_IMPORT.get(importer));
        check(noClasses()
                .that()
                .resideInAPackage(within(importer))
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        forbidden.stream().map(ArchitectureTest::within).toArray(String[]::new)))
                .as(importer + " imports nothing but " + MAY_IMPORT.get(importer)));
    }

    @Test
    void runningNodeDoesNotDependOnItsSetup() {
        requireOrder(SERVER + ".node", List.of("setup", "runtime", "command"));
    }

    @Test
    void importsPointDownWithinTheApi() {
        requireOrder(SERVER + ".api", API_ORDER);
    }

    @Test
    void importsPointDownWithinCoordctl() throws IOException {
        requireOrderInSource("cli", TOOL_ORDER);
        requireOrderInSource("host", HOST_ORDER);
        requireOrderInSource("command", List.of("connection", "text"));
    }

    /** Only the package of the main class puts both together. */
    @Test
    void operatorsToolDoesNotUseTheHost() throws IOException {
        for (Path source : sourcesInSubpackages("cli")) {
            assertThat(source).content().doesNotContain("dev.coordinator.host");
        }
    }

    @Test
    void protocolHasNoHandwrittenCode() {
        assertThat(Path.of("../coordinator-proto/src/main/java")).doesNotExist();
    }

    @Test
    void transportDoesNotDependOnTheRaftNode() {
        check(noClasses()
                .that()
                .resideInAPackage(SERVER + ".raft.transport")
                .should()
                .dependOnClassesThat(resideInAPackage(SERVER + ".raft")));
    }

    @Test
    void packagesHaveNoCycles() {
        check(slices().matching(SERVER + ".(*)..").should().beFreeOfCycles());
        check(slices().matching(CLIENT + ".(**)").should().beFreeOfCycles());
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void eachLibraryIsUsedByOnePackage(String library) {
        check(noClasses()
                .that()
                .resideInAPackage(SERVER + "..")
                .and()
                .resideOutsideOfPackage(within(USED_ONLY_BY.get(library)))
                .should()
                .dependOnClassesThat(resideInAPackage(library)));
    }

    @Test
    void leaseImportsOnlyJavaAndNullness() {
        check(classes()
                .that()
                .resideInAPackage(LEASE)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(LEASE, "java..", "org.jspecify.annotations..")
                        .or(DescribedPredicate.describe("are primitive", JavaClass::isPrimitive))));
    }

    @Test
    void rulesUseNoFilesNetworkOrThreads() {
        check(noClasses()
                .that()
                .resideInAnyPackage(LEASE, JOBS)
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "java.io..",
                                "java.net..",
                                "java.nio.file..",
                                "java.nio.channels..",
                                "java.security..",
                                "java.util.concurrent..",
                                "java.util.logging..",
                                "java.util.random..")
                        .or(assignableTo(Clock.class))
                        .or(assignableTo(Random.class))
                        .or(assignableTo(SplittableRandom.class))
                        .or(assignableTo(System.Logger.class))
                        .or(assignableTo(Thread.class))
                        .or(assignableTo(ThreadLocal.class))
                        .or(assignableTo(Runtime.class))));
    }

    @Test
    void rulesUseNoClockAndNoRandomNumbers() {
        check(noClasses()
                .that()
                .resideInAnyPackage(LEASE, JOBS)
                .should()
                .accessTargetWhere(target("java.lang.System", "currentTimeMillis")
                        .or(target("java.lang.System", "nanoTime"))
                        .or(target("java.lang.System", "getenv"))
                        .or(target("java.lang.System", "getProperty"))
                        .or(target("java.lang.System", "identityHashCode"))
                        .or(target("java.lang.Math", "random"))
                        .or(target("java.util.UUID", "randomUUID"))
                        .or(target("java.util.Collections", "shuffle"))
                        .or(JavaAccess.Predicates.target(owner(resideInAPackage("java.time..")))
                                .and(JavaAccess.Predicates.target(name("now"))))));
    }

    /** Hash order may differ between nodes, so code that iterates must declare a sorted map. */
    @Test
    void leaseDoesNotIterateInHashOrder() {
        check(noClasses()
                .that()
                .resideInAPackage(LEASE)
                .should()
                .accessTargetWhere(anyTarget("java.util.Set", "of", "copyOf", "iterator", "forEach", "stream")
                        .or(anyTarget("java.util.Map", "of", "ofEntries", "copyOf"))
                        .or(anyTarget("java.util.Map", "keySet", "values", "entrySet", "forEach"))
                        .or(anyTarget("java.util.HashMap", "keySet", "values", "entrySet", "forEach"))
                        .or(anyTarget("java.util.HashSet", "iterator", "forEach", "stream"))
                        .or(anyTarget("java.util.stream.Collectors", "toSet", "toMap", "groupingBy", "partitioningBy"))
                        .or(anyTarget("java.util.stream.Collectors", "toUnmodifiableSet", "toUnmodifiableMap"))));
    }

    @Test
    void yamlIsReadOnlyThroughTheSharedParser() {
        check(noClasses().should().dependOnClassesThat(resideInAPackage("org.snakeyaml..")));
    }

    @Test
    void raftDoesNotUseTheGateway() {
        check(noClasses()
                .that()
                .resideInAPackage(within("raft"))
                .should()
                .dependOnClassesThat(resideInAPackage("dev.coordinator.gateway..")));
    }

    @Test
    void clientDoesNotUseTheLogFormat() {
        check(noClasses()
                .that()
                .resideInAPackage(CLIENT + "..")
                .should()
                .dependOnClassesThat(resideInAPackage("dev.coordinator.journal..")));
    }

    /** The parent has exactly these packages, and each imports neither the parent nor a package before it. */
    private static void requireOrder(String parent, List<String> order) {
        assertThat(PRODUCT.getPackage(parent).getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrderElementsOf(order);
        List<String> above = new ArrayList<>(List.of(parent));
        for (String name : order) {
            String importer = parent + "." + name + "..";
            check(noClasses()
                    .that()
                    .resideInAPackage(importer)
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(above.toArray(String[]::new))));
            above.add(importer);
        }
    }

    /** The same for a module of coordctl. Reads the source, because coordctl is built after the server. */
    private static void requireOrderInSource(String module, List<String> order) throws IOException {
        Pattern reference = Pattern.compile("dev\\.coordinator\\." + module + "\\.((?:[a-z]+\\.)*)[A-Z]");
        for (Path source : sourcesInSubpackages(module)) {
            String importer = source.getName(source.getNameCount() - 2).toString();
            assertThat(order).contains(importer);
            assertThat(reference
                            .matcher(Files.readString(source))
                            .results()
                            .map(match -> match.group(1).replaceFirst("\\.$", "")))
                    .as("packages that %s uses", source)
                    .isSubsetOf(order.subList(order.indexOf(importer), order.size()));
        }
    }

    private static List<Path> sourcesInSubpackages(String module) throws IOException {
        Path root = Path.of("../coordinator-" + module, "src/main/java/dev/coordinator", module);
        try (Stream<Path> files = Files.walk(root)) {
            List<Path> sources = files.filter(
                            file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                    .filter(file -> !root.equals(file.getParent()))
                    .toList();
            assertThat(sources).isNotEmpty();
            return sources;
        }
    }

    private static Set<String> allPackages() {
        return new TreeSet<>(Set.of(
                "cluster",
                "outbox",
                "revision",
                "webhook",
                "replication",
                "membership",
                "link",
                "raft",
                "watch",
                "metrics",
                "api",
                "dns",
                "auth",
                "config",
                "tls",
                "outbound",
                "signing",
                "node"));
    }

    private static Stream<String> libraries() {
        return USED_ONLY_BY.keySet().stream().sorted();
    }

    private static String within(String part) {
        return SERVER + "." + part + "..";
    }

    private static DescribedPredicate<JavaAccess<?>> target(String type, String member) {
        return JavaAccess.Predicates.target(owner(name(type))).and(JavaAccess.Predicates.target(name(member)));
    }

    private static DescribedPredicate<JavaAccess<?>> anyTarget(String type, String... members) {
        return Stream.of(members)
                .map(member -> target(type, member))
                .reduce((one, other) -> one.or(other))
                .orElseThrow();
    }

    /** Packages without classes are allowed. */
    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(PRODUCT);
    }
}
