package dev.coordinator.command;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Command that groups others. Without one of them, it lists them as an error. */
public abstract class CommandGroup implements Callable<Integer> {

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
