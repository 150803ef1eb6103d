package dev.coordinator.system.jobs;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Client library with its program, which has work and scheduled jobs: {@link JournalingMember}, or one in {@code
 * src/test/jobs}.
 *
 * <p>The arguments of a program are its pool, its instance id, the nodes, the file of its {@link JobJournal}, and then
 * one for each {@link ScheduledJob}. It handles signals as the guide of its language does.
 */
public enum JobClient {
    JAVA("Java"),
    PYTHON("Python"),
    NODE("Node.js"),
    GO("Go");

    private final String label;

    JobClient(String label) {
        this.label = label;
    }

    /** Its name for people. */
    public String label() {
        return label;
    }

    /** Its name in ids of instances and pools. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Builds the program for this cluster, whose nodes must serve HTTP. */
    public Program build(ClusterFixture cluster) throws IOException, InterruptedException {
        return build(cluster, JournalingMember.class, Path.of("src/test/jobs/journaling_member"));
    }

    /**
     * Builds another program.
     *
     * @param sources the path of its files in the other languages, without their endings. That for Node.js has hyphens
     */
    public Program build(ClusterFixture cluster, Class<?> inJava, Path sources)
            throws IOException, InterruptedException {
        Path folder = sources.toAbsolutePath().resolveSibling("");
        String name = sources.getFileName().toString();
        List<String> command = switch (this) {
            case JAVA ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        inJava.getName());
            case PYTHON -> script("python3", folder.resolve(name + ".py"));
            case NODE -> script("node", folder.resolve(name.replace('_', '-') + ".mjs"));
            case GO ->
                List.of(GoProgram.build(folder.resolve(name + ".go"), cluster.file(""))
                        .toString());
        };
        String urls = IntStream.range(0, cluster.nodes().endpoints().length)
                .mapToObj(node -> cluster.nodes().node(node).url())
                .collect(Collectors.joining(","));
        return new Program(cluster, command, this == JAVA ? cluster.nodes().endpointList() : urls);
    }

    private static List<String> script(String interpreter, Path file) {
        return List.of(InstalledTools.require(interpreter).toString(), file.toString());
    }

    /** Program that is ready to start. */
    public record Program(ClusterFixture cluster, List<String> command, String nodes) {

        /** Starts an instance, which logs to {@code INSTANCE.log}. */
        public Process start(String pool, String instance, JobJournal journal, List<ScheduledJob> jobs)
                throws IOException {
            List<String> all = new ArrayList<>(command);
            all.addAll(List.of(pool, instance, nodes, journal.file().toString()));
            jobs.forEach(job -> all.add(job.asArgument()));
            return cluster.started(ClusterFixture.withCleanEnvironment(Map.of(), all.toArray(String[]::new))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            cluster.file(instance + ".log").toFile())));
        }
    }
}
