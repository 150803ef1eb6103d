package dev.coordinator.server.node.command;

import dev.coordinator.time.Time;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Base of {@code coordinator-server} and its subcommands. */
@CommandLine.Command(mixinStandardHelpOptions = true, versionProvider = ServerVersion.class, sortOptions = false)
public abstract class NodeCommand implements Callable<Integer> {

    @CommandLine.Spec
    protected CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    public Time time() {
        return ((ServerInvocation) spec.root().userObject()).time();
    }

    public Map<String, String> environment() {
        return ((ServerInvocation) spec.root().userObject()).environment();
    }

    public PrintWriter out() {
        return spec.commandLine().getOut();
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** An error of the command line, which picocli reports. */
    protected CommandLine.ParameterException wrongArguments(String message) {
        return new CommandLine.ParameterException(spec.commandLine(), message);
    }
}
