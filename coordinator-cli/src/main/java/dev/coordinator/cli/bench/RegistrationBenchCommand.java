package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.text.Formats;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "registration",
        description = {
            "Measure the first check-ins of many instances of new pools.",
            "This is the load after an outage of a whole site, or when an agent for many hosts starts.",
        },
        footer = {
            "",
            "  coordctl bench registration --pools 10000",
        })
public final class RegistrationBenchCommand extends CliCommand {

    @Mixin
    private final LoadOptions load = new LoadOptions();

    @Override
    public Integer call() {
        load.check();
        return BenchEnvironment.run(context, load.amongOthers, this::measure).code();
    }

    private BenchReport measure(BenchEnvironment environment) {
        LoadGenerator.ClientFactory clientFactory = CallStyle.session.clientFactory(environment, List.of(), load.nodes);
        try (LoadGenerator generator = new LoadGenerator(
                environment.time(),
                load.usedConnections(),
                load.simulatedInstances(environment.prefix()),
                clientFactory)) {
            environment.onStop(generator::stop);
            Measurement measurement = new Measurement(environment);
            String what = "First check-ins of " + Formats.count(load.pools, "pool") + " of "
                    + Formats.count(load.instances, "instance") + ", " + load.inFlight + " in flight over "
                    + Formats.count(load.usedConnections(), "connection");
            return measurement.measure(
                    what,
                    "registration",
                    load.registrationTimeout(),
                    () -> generator.runPhase(
                            LoadPhase.once(environment.time(), load.inFlight, load.registrationTimeout()),
                            measurement.countProgress(load.instanceCount(), "instances have checked in")));
        }
    }
}
