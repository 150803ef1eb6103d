package dev.coordinator.host.run;

import dev.coordinator.cli.Coordctl;
import dev.coordinator.cli.ProcessEnvironment;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import picocli.CommandLine;

/** {@code coordctl} whose schedule has a wrong wall clock. The first argument is the error in milliseconds. */
public final class SkewedRun {

    private SkewedRun() {}

    public static void main(String[] arguments) {
        CommandLine coordctl = new Coordctl(ProcessEnvironment.current()).fullCommandLine();
        for (CommandLine command : coordctl.getSubcommands().values()) {
            if (command.<Object>getCommand() instanceof RunCommand run) {
                run.setScheduleTime(skewedBy(Duration.ofMillis(Long.parseLong(arguments[0]))));
            }
        }
        System.exit(coordctl.execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
    }

    private static Time skewedBy(Duration error) {
        return new ForwardingTime(Time.system()) {
            @Override
            public Instant instant() {
                return super.instant().plus(error);
            }
        };
    }
}
