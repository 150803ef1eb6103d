package dev.coordinator.cli.run;

import dev.coordinator.cli.Coordctl;
import dev.coordinator.cli.ProcessEnvironment;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import picocli.CommandLine;

/** {@code coordctl} whose schedule has a wrong wall clock. The first argument is the error in milliseconds. */
public final class SkewedRun {

    private SkewedRun() {}

    public static void main(String[] arguments) {
        CommandLine coordctl = new Coordctl(ProcessEnvironment.current()).fullCommandLine();
        for (CommandLine command : coordctl.getSubcommands().values()) {
            if (command.<Object>getCommand() instanceof RunCommand run) {
                run.setClock(
                        InstantSource.offset(InstantSource.system(), Duration.ofMillis(Long.parseLong(arguments[0]))));
            }
        }
        System.exit(coordctl.execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
    }
}
