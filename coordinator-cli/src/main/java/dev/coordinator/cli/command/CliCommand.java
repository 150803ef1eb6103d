package dev.coordinator.cli.command;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Command of coordctl. {@link #call} returns its exit status. */
public abstract class CliCommand implements Callable<Integer> {

    @SuppressWarnings("NullAway.Init") // Set when the command is registered.
    protected CommandContext context;

    public final void setContext(CommandContext context) {
        this.context = context;
    }

    /** Command that groups others. Without one of them, it lists them as an error. */
    public abstract static class CommandGroup implements Callable<Integer> {

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public final Integer call() {
            PrintWriter err = spec.commandLine().getErr();
            err.println(spec.qualifiedName() + " needs a command:");
            err.print(spec.commandLine().getHelp().commandList());
            err.println("Run '" + spec.qualifiedName() + " COMMAND --help' for the usage.");
            err.flush();
            return ExitStatus.USAGE.code();
        }
    }
}
