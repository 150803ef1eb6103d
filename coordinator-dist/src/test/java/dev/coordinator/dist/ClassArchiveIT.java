package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.dist.Unpacked.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The class data sharing archives of an installed release. {@code -Dclasses=write} updates the lists of classes. */
@Tag("operations")
final class ClassArchiveIT {

    private static final String OWN_CLASS_IS_SHARED = "dev.coordinator.cli.Coordctl source: shared objects file";

    private static final String IS_SHARED = "picocli.CommandLine source: shared objects file";

    /** A line about a class of the training programs, which no release contains. */
    private static final String TRAINING_CLASS = ".*/(CliCdsWarmup|ServerCdsWarmup|Warmup[A-Z][a-z]+)\\b.*";

    @TempDir
    private Path scratch;

    private Unpacked product;

    @BeforeEach
    void unpack() throws Exception {
        product = new Unpacked(scratch);
    }

    @Test
    void coordctlCreatesItsArchiveInTheBackgroundAndLoadsOnlyASafeAndCurrentOne() throws Exception {
        Path cache = scratch.resolve("coordinator");

        assertThat(classesOfCoordctl("manual")).doesNotContain(OWN_CLASS_IS_SHARED);
        assertThat(cache).doesNotExist();

        assertThat(classesOfCoordctl("automatic")).doesNotContain(OWN_CLASS_IS_SHARED);
        // It is written at the lowest priority, beside other tests.
        await("the archive")
                .atMost(Duration.ofMinutes(8))
                .until(() -> !filesIn(cache, ".jsa").isEmpty()
                        && filesIn(cache, ".list").isEmpty());
        Path archive = filesIn(cache, ".jsa").get(0);
        assertThat(classesOfCoordctl("manual"))
                .contains(OWN_CLASS_IS_SHARED, IS_SHARED)
                .as("a class that `version` doesn't use, and that only a linked archive loads")
                .contains("io.grpc.netty.NettyChannelBuilder source: shared objects file");

        for (Path writable : List.of(archive, cache, scratch)) {
            var before = Files.getPosixFilePermissions(writable);
            Files.setPosixFilePermissions(writable, PosixFilePermissions.fromString("rwxrwx---"));
            assertThat(classesOfCoordctl("manual")).as("%s", writable).doesNotContain(OWN_CLASS_IS_SHARED);
            Files.setPosixFilePermissions(writable, before);
        }

        // Java itself wouldn't notice an update that keeps the size and the time of the jar.
        assertThat(classesOfCoordctl("manual")).contains(OWN_CLASS_IS_SHARED);
        String jar = product.file("lib/coordctl.jar").toString();
        assertThat(product.run("sh", "-c", "cp -p \"$0\" \"$0.new\" && mv \"$0.new\" \"$0\"", jar)
                        .status())
                .isZero();
        assertThat(classesOfCoordctl("manual")).doesNotContain(OWN_CLASS_IS_SHARED);
    }

    private String classesOfCoordctl(String mode) throws Exception {
        Ended ended = product.run(
                "env",
                "XDG_CACHE_HOME=" + scratch,
                "COORDCTL_ARCHIVE=" + mode,
                "COORDCTL_JAVA_OPTS=-Xlog:class+load:stdout",
                product.file("bin/coordctl").toString(),
                "version");
        assertThat(ended.status()).isZero();
        return ended.output();
    }

    private static List<Path> filesIn(Path folder, String ending) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    @Test
    void coordctlCreatesAnArchiveNextToItsJarOnRequest() throws Exception {
        Ended made = product.runWith(
                "COORDCTL_ARCHIVE=make", product.file("bin/coordctl").toString());

        assertThat(made.status()).isZero();
        assertThat(made.output()).startsWith("Made ").hasLineCount(1);
        assertThat(product.file("lib/coordctl-" + System.getProperty("java.version") + ".jsa"))
                .isNotEmptyFile();
        assertThat(classesOfCoordctl("manual")).contains(OWN_CLASS_IS_SHARED);

        assertStartsWithEachHeap("COORDCTL", "coordctl", "version");
        for (String waiting : List.of("run", "cron", "agent")) {
            assertThat(startWith("COORDCTL", "", "coordctl", waiting, "--quiet", "--debug", "--help"))
                    .contains(IS_SHARED);
        }
        assertStartsWithADamagedArchive("coordctl", "coordctl");
    }

    /** With too little room for the objects of the archive, Java would refuse to start. */
    private void assertStartsWithEachHeap(String prefix, String... command) throws Exception {
        for (String small : List.of("-XX:MaxRAM=256m", "-XX:MaxRAM=256m -Xmx64m", "-Xmx32m", "-XX:+UseG1GC -Xmx32m")) {
            assertThat(startWith(prefix, small, command)).as(small).contains(IS_SHARED);
        }
        for (String own : List.of("-Xms4m", "-Xms64m -Xmn62m", "-Xmx14m", "-Xmx14680064")) {
            assertThat(startWith(prefix, own, command)).as(own).doesNotContain(IS_SHARED);
        }
    }

    /** Returns the classes that it has loaded. */
    private String startWith(String prefix, String options, String... command) throws Exception {
        Path classes = Files.createTempDirectory(scratch, "start").resolve("classes");
        String[] installed = command.clone();
        installed[0] = product.file("bin/" + command[0]).toString();
        Ended ended = product.runWith(prefix + "_JAVA_OPTS=" + options + " -Xlog:class+load:" + classes, installed);
        assertThat(ended.status()).as(options + ": " + ended.output()).isZero();
        return Files.readString(classes);
    }

    /** Damages the archive next to the jars in several ways. Each would crash Java. */
    private void assertStartsWithADamagedArchive(String program, String name) throws Exception {
        String archive = product.file("lib/" + name + "-" + System.getProperty("java.version") + ".jsa")
                .toString();
        String[] start = {
            "env", "COORDCTL_ARCHIVE=manual", product.file("bin/" + program).toString(), "--version"
        };
        String overwrite = "dd if=/dev/zero of=\"$0\" bs=1M seek=1 count=30 conv=notrunc";
        String keepTime = "; touch -r \"$0.size\" \"$0\"";
        change(archive, "chmod u+w \"$0\"; cp -p \"$0\" \"$0.intact\"");

        for (String damage : List.of("truncate -s 20M \"$0\"" + keepTime, overwrite)) {
            change(archive, "cp -p \"$0.intact\" \"$0\"; " + damage);
            assertThat(product.run(start).status()).as(damage).isZero();
        }

        // As a bad disk does it. Only the crash shows that.
        change(archive, "cp -p \"$0.intact\" \"$0\"; " + overwrite + keepTime);
        change(archive, "ulimit -c 0; ! \"$@\"", start);
        assertThat(product.run(start).status()).isZero();
    }

    private void change(String archive, String commands, String... arguments) throws Exception {
        Ended ended = product.run(Stream.concat(Stream.of("sh", "-ec", commands, archive), Stream.of(arguments))
                .toArray(String[]::new));
        assertThat(ended.status()).as(ended.output()).isZero();
    }

    @Test
    void serverCreatesAnArchiveNextToItsJarsOnRequest() throws Exception {
        String server = product.file("bin/coordinator-server").toString();

        assertThat(product.runWith("COORDINATOR_ARCHIVE=make", server)).isEqualTo(new Ended(0, ""));

        Ended loading = product.runWith("COORDINATOR_JAVA_OPTS=-Xlog:class+load:stdout", server, "--version");
        assertThat(loading.output()).contains("dev.coordinator.server.node.Main source: shared objects file");

        assertStartsWithEachHeap("COORDINATOR", "coordinator-server", "--version");
        assertStartsWithADamagedArchive("coordinator-server", "server");
    }

    /** A main class among the options takes the place of the script's own. */
    @Test
    void theListOfCoordctlHasTheClassesThatCommandsLoad() throws Exception {
        compareWithTraining(
                "COORDCTL_JAVA_OPTS=%s -cp " + product.file("lib/coordctl.jar") + ":" + testClassesOf("coordinator-cli")
                        + " dev.coordinator.cli.CliCdsWarmup",
                "bin/coordctl",
                "coordinator-cli/src/main/resources/dev/coordinator/cli/classes.txt");
    }

    @Test
    void theListOfTheServerHasTheClassesThatANodeLoads() throws Exception {
        compareWithTraining(
                "COORDINATOR_JAVA_OPTS=%s -cp " + product.file("lib/server") + "/*"
                        + ":" + testClassesOf("coordinator-server") + " dev.coordinator.server.node.ServerCdsWarmup "
                        + Files.createDirectory(scratch.resolve("nodes")),
                "bin/coordinator-server",
                "coordinator-server/src/main/resources/dev/coordinator/server/node/classes.txt");
    }

    /** This jar has no resources, so the training runs with the product's configuration of the log. */
    private String testClassesOf(String module) {
        return "../%1$s/target/%1$s-%2$s-tests.jar".formatted(module, product.version());
    }

    private void compareWithTraining(String variable, String script, String listInSource) throws Exception {
        Path recorded = scratch.resolve("classes");
        Ended training = product.runWith(
                variable.formatted("-XX:DumpLoadedClassList=" + recorded),
                "NOTIFY_SOCKET=" + scratch.resolve("systemd"), // As in a unit.
                product.file(script).toString());
        assertThat(training.status()).as(training.output()).isZero();
        // A line with @cp names the constants that the class has resolved. These include its lambdas.
        List<String> lines = Files.readAllLines(recorded).stream()
                .filter(line -> !line.matches("#.*|@lambda-proxy .*"))
                .filter(line -> !line.matches(TRAINING_CLASS))
                .map(line -> line.replaceFirst(" id: .*", ""))
                .distinct()
                .sorted(Comparator.comparing((String line) -> line.startsWith("@"))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        Path list = Path.of("..", listInSource);
        if (System.getProperty("classes", "").equals("write")) {
            Files.write(list, lines);
        }

        // Which classes are loaded varies a little with the timing, and those of the JDK vary with its version.
        Set<String> listed = Set.copyOf(Files.readAllLines(list));
        List<String> loaded = lines.stream()
                .filter(line -> !line.matches("(@|java/|javax/|jdk/|sun/|com/sun/).*"))
                .toList();
        assertThat(loaded.stream().filter(name -> !listed.contains(name)))
                .as("classes that %s lacks; update it with -Dclasses=write", listInSource)
                .hasSizeLessThan(loaded.size() / 20);
    }
}
