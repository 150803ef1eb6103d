package dev.coordinator.system.hostile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Process that sends hostile traffic of one kind after the other to a test node, until it is killed. Real attackers
 * use machines of their own, so it is limited to one processor, and rests for as long as it worked: the test measures
 * harm to the node and not competition for processors.
 */
final class HostileProcess implements AutoCloseable {

    private static final String[] IDLE_PRIORITY = {"chrt", "--idle", "0"};

    private final Path output;
    private final Process process;

    private HostileProcess(Path output, Process process) {
        this.output = output;
        this.process = process;
    }

    /**
     * Starts the process. It writes a line to {@code output} for each completed round. Without {@code hostileClients}
     * it only computes, to show the effect of the load on this machine alone.
     */
    static HostileProcess start(Path output, TargetNode targetNode, List<HostileClient> hostileClients)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("taskset", "--cpu-list", aProcessor()));
        command.addAll(List.of(IDLE_PRIORITY));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                HostileProcess.class.getName(),
                Integer.toString(targetNode.grpc()),
                Integer.toString(targetNode.http()),
                Integer.toString(targetNode.raft())));
        hostileClients.forEach(
                hostileClient -> command.add(Integer.toString(HostileClients.ALL.indexOf(hostileClient))));
        return new HostileProcess(
                output,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start());
    }

    /** The last processor that this process may use. */
    private static String aProcessor() throws IOException {
        Matcher allowed = Pattern.compile("(?m)^Cpus_allowed_list:\\s*(\\d+)")
                .matcher(Files.readString(Path.of("/proc/self/status")));
        return allowed.find() ? allowed.group(1) : "0";
    }

    /** Number of completed rounds. */
    long done() throws IOException {
        try (Stream<String> lines = Files.lines(output)) {
            return lines.count();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) {
        int[] numbers = Stream.of(arguments).mapToInt(Integer::parseInt).toArray();
        TargetNode targetNode = new TargetNode(numbers[0], numbers[1], numbers[2]);
        int kinds = numbers.length - 3;
        for (int turn = 0; true; turn++) {
            HostileClient hostileClient =
                    kinds == 0 ? HostileProcess::compute : HostileClients.ALL.get(numbers[3 + turn % kinds]);
            long begin = System.nanoTime();
            String outcome = "done";
            try {
                hostileClient.commit(targetNode);
            } catch (IOException rejected) {
                outcome = "turned away: " + rejected.getMessage();
            }
            System.out.println(hostileClient.label() + " " + outcome);
            LockSupport.parkNanos(System.nanoTime() - begin);
        }
    }

    /** Computes for about as long as a round of hostile traffic. */
    private static void compute(TargetNode ignored) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300);
        var _ = IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .mapToLong(processor -> {
                    long turns = 0;
                    while (System.nanoTime() - endNanos < 0) {
                        turns++;
                    }
                    return turns;
                })
                .sum();
    }
}
