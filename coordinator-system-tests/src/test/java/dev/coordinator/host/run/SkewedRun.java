package dev.coordinator.host.run;

import dev.coordinator.cli.Coordctl;
import dev.coordinator.cli.ProcessEnvironment;
import dev.coordinator.command.Environment;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import picocli.CommandLine;

/** {@code coordctl} with a wrong wall clock. The first argument is the error in milliseconds. */
public final class SkewedRun {

    private SkewedRun() {}

    public static void main(String[] arguments) {
        Environment real = ProcessEnvironment.current();
        Time skewed = skewedBy(Duration.ofMillis(Long.parseLong(arguments[0])));
        CommandLine coordctl = new Coordctl(new Environment(
                        real.in(),
                        real.out(),
                        real.binaryOut(),
                        real.err(),
                        real.layout(),
                        real.variables(),
                        real.root(),
                        real.home(),
                        skewed,
                        real.zone(),
                        real.version(),
                        real.userAtHost(),
                        real.readLine(),
                        real.interruptSource()))
                .fullCommandLine();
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
