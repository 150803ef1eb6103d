package dev.coordinator.system.clients;

import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The programs of clients/examples, and how to run each. All but that of bash use the packages in clients. */
enum ExampleClient {
    PYTHON("python3", "member.py"),
    NODE("node", "member.mjs"),
    GO("go", "member.go"),
    BASH("jq", "member.sh");

    static final Path FOLDER =
            Path.of("..", "clients", "examples").toAbsolutePath().normalize();

    private final String tool;
    private final String file;

    ExampleClient(String tool, String file) {
        this.tool = tool;
        this.file = file;
    }

    /** The beginning of a command line that runs it. Without its language, the test is skipped. */
    List<String> command(Path folder) throws IOException, InterruptedException {
        Path installed = InstalledTools.require(tool);
        return switch (this) {
            case PYTHON, NODE -> List.of(installed.toString(), linked(folder));
            case BASH -> {
                InstalledTools.require("curl");
                yield List.of(FOLDER.resolve(file).toString());
            }
            case GO -> List.of(GoProgram.build(FOLDER.resolve(file), folder).toString());
        };
    }

    /** The clients of Python and Node.js let the signal end the process. The other programs have a handler. */
    int statusAfterTerm() {
        return switch (this) {
            case PYTHON, NODE -> 143;
            case GO, BASH -> 0;
        };
    }

    /** Runs it through a symbolic link whose name must be quoted, as programs are often installed. */
    private String linked(Path folder) throws IOException {
        Path link = folder.resolve("a " + file);
        Files.deleteIfExists(link);
        return Files.createSymbolicLink(link, FOLDER.resolve(file)).toString();
    }

    /** A process that runs the example as an instance of a pool. */
    static final class Instance {

        private final Path output;
        private final Process process;

        private Instance(Path output, Process process) {
            this.output = output;
            this.process = process;
        }

        static Instance start(List<String> command, Path output, String urls, String pool, String id)
                throws IOException {
            return start(command, output, urls, List.of(pool, id));
        }

        static Instance start(List<String> command, Path output, String urls, List<String> arguments)
                throws IOException {
            return start(command, output, Map.of("COORDINATOR_URLS", urls), arguments);
        }

        static Instance start(List<String> command, Path output, Map<String, String> variables, List<String> arguments)
                throws IOException {
            List<String> whole = new ArrayList<>(command);
            whole.addAll(arguments);
            ProcessBuilder builder = new ProcessBuilder(whole)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
            if (Path.of(command.get(0)).endsWith(BASH.file)) { // None of these settings may matter.
                builder.environment()
                        .putAll(ShellSetting.all(Files.createTempDirectory(output.getParent(), "settings")));
            }
            builder.environment().putAll(variables);
            builder.environment().put("TMPDIR", output.resolveSibling("").toString());
            return new Instance(output, builder.start());
        }

        String output() throws IOException {
            return Files.exists(output) ? Files.readString(output) : "";
        }

        /** Latest reported role; empty before the first one. */
        String last() throws IOException {
            List<String> lines = outputLines();
            return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
        }

        /** Epoch in which it has worked last, and may still work. */
        long epoch() throws IOException {
            return outputLines().stream()
                    .filter(line -> line.startsWith("primary epoch="))
                    .mapToLong(line -> Long.parseLong(line.substring("primary epoch=".length())))
                    .max()
                    .orElseThrow();
        }

        boolean isPrimary() throws IOException {
            return last().startsWith("primary ");
        }

        List<String> outputLines() throws IOException {
            return output().lines()
                    .filter(line -> line.startsWith("primary ") || line.equals("standby"))
                    .toList();
        }

        boolean isAlive() {
            return process.isAlive();
        }

        int exitValue() {
            return process.exitValue();
        }

        /** Ends it like {@code kill -9}, together with its child processes. */
        void kill() throws InterruptedException {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
            // They may still be writing files that are about to be deleted.
            children.forEach(child -> child.onExit()
                    .completeOnTimeout(child, 30, TimeUnit.SECONDS)
                    .join());
        }

        /** Ends it like {@code kill}; returns its exit status. */
        int stop() throws InterruptedException {
            process.destroy();
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                kill();
            }
            return process.exitValue();
        }
    }
}
