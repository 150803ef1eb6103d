package dev.coordinator.system.compatibility;

import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Language or framework of the programs in {@code src/test/programs}, and how to build them. */
enum ProgramLanguage {
    JAVA("Java"),
    PYTHON("Python"),
    NODE("Node.js"),
    GO("Go"),
    SPRING("Spring"),
    SPRING_WITH_BROKER("Spring");

    static final Path SOURCES = Path.of("src/test/programs").toAbsolutePath();

    private static final Path CLIENTS = BuildFiles.ROOT.resolve("clients");

    final String title;

    ProgramLanguage(String title) {
        this.title = title;
    }

    /** Command that starts the programs. It needs the name of one, a pool and a node. */
    record Launcher(List<String> command, Map<String, String> variables) {}

    boolean usesHttp() {
        return project().isEmpty();
    }

    Optional<Project> project() {
        return switch (this) {
            case JAVA -> Optional.of(new Project(Library.SHADED_CLIENT, Versions.UNMANAGED));
            case SPRING -> Optional.of(new Project(Library.STARTER, Versions.SPRING_BOOT_4));
            case SPRING_WITH_BROKER -> Optional.of(new Project(Library.STARTER, Versions.SPRING_BOOT_4_BROKERS));
            case PYTHON, NODE, GO -> Optional.empty();
        };
    }

    /** @param classPath that of the {@link #project}, if there is one */
    Launcher build(List<Path> classPath, Path folder) throws IOException, InterruptedException {
        return switch (this) {
            case JAVA -> build("Jobs", classPath, folder);
            case NODE -> build("jobs.cjs", classPath, folder);
            case GO -> build("jobs.go", classPath, folder);
            case SPRING -> compile("shop.Shop", List.of("shop/Shop"), classPath, folder);
            case SPRING_WITH_BROKER ->
                compile(
                        "queues.Queues",
                        List.of("queues/Queues", "queues/JmsOrders", "queues/KafkaOrders"),
                        classPath,
                        folder);
            case PYTHON -> build("jobs.py", classPath, folder);
        };
    }

    /** @param file the only source of the program, below {@link #SOURCES}; without {@code .java} */
    Launcher build(String file, List<Path> classPath, Path folder) throws IOException, InterruptedException {
        return switch (this) {
            case JAVA, SPRING, SPRING_WITH_BROKER ->
                compile(String.valueOf(Path.of(file).getFileName()), List.of(file), classPath, folder);
            case PYTHON ->
                new Launcher(
                        List.of(
                                InstalledTools.require("python3").toString(),
                                "-B",
                                "-u",
                                SOURCES.resolve(file).toString()),
                        Map.of("PYTHONPATH", CLIENTS.resolve("python").toString()));
            case NODE -> {
                Files.writeString(
                        folder.resolve("coordinator-client.js"), "module.exports = require(process.env.CLIENT);");
                yield new Launcher(
                        List.of(
                                InstalledTools.require("node").toString(),
                                SOURCES.resolve(file).toString()),
                        Map.of(
                                "NODE_PATH",
                                folder.toString(),
                                "CLIENT",
                                CLIENTS.resolve("node").toString()));
            }
            case GO -> {
                String module = Files.readString(SOURCES.resolve("go.mod"));
                Files.writeString(
                        folder.resolve("go.mod"),
                        module.replace("../../../../clients/go", "\"" + CLIENTS.resolve("go") + "\""));
                Path source = Files.copy(SOURCES.resolve(file), folder.resolve("main.go"));
                yield new Launcher(List.of(GoProgram.build(source, folder).toString()), Map.of());
            }
        };
    }

    private static Launcher compile(String mainClass, List<String> sources, List<Path> libraries, Path folder) {
        Application.compile(
                Application.Jvm.PRESENT,
                sources.stream().map(name -> SOURCES.resolve(name + ".java")).toList(),
                libraries,
                folder);
        List<Path> classPath = new ArrayList<>(libraries);
        classPath.add(folder);
        // A broker keeps its data in the temporary folder.
        return new Launcher(
                Application.javaCommand(Application.Jvm.PRESENT, classPath, mainClass),
                Map.of("JDK_JAVA_OPTIONS", "\"-Djava.io.tmpdir=" + folder + "\""));
    }
}
