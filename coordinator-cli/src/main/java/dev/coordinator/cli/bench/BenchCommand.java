package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.BenchEnvironment.Measurement;
import dev.coordinator.cli.bench.CheckInClient.CallStyle;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CliCommand.CommandGroup;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.ProgressBar;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.text.Formats;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "bench",
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Run a benchmark against a cluster.",
            "Benchmarks create pools whose names begin with coordctl-bench:, and delete them at the end. "
                    + "They refuse to run on a cluster that has other pools.",
        },
        footer = {
            "",
            "  coordctl bench check-ins",
            "  coordctl bench failover --by death",
        })
public final class BenchCommand extends CommandGroup {

    @Command(
            name = "clean",
            description = {
                "Delete the pools that benchmarks have left behind.",
                "A benchmark deletes its own pools unless it was killed. A benchmark that is running loses "
                        + "its pools too.",
            },
            footer = {
                "",
                "  coordctl bench clean",
            })
    public static final class BenchCleanCommand extends CliCommand {

        @Override
        public Integer call() {
            try (ClusterClient cluster = context.clusterClient()) {
                BenchPools pools = new BenchPools(cluster, context.userAtHost());
                int left = BenchEnvironment.deletePools(context, pools, BenchPools.PREFIX, new ProgressBar(context));
                if (left > 0) {
                    return ExitStatus.FAILED.code();
                }
                context.printNotice("All benchmark pools are deleted. Their names stay reserved until their leases have"
                        + " expired.");
                return ExitStatus.OK.code();
            }
        }
    }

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
    public static final class RegistrationBenchCommand extends CliCommand {

        @Mixin
        private final LoadOptions load = new LoadOptions();

        @Override
        public Integer call() {
            load.check();
            return BenchEnvironment.run(context, load.amongOthers, this::measure)
                    .code();
        }

        private BenchReport measure(BenchEnvironment environment) {
            LoadGenerator.ClientFactory clientFactory =
                    CallStyle.session.clientFactory(environment, List.of(), load.nodes);
            try (LoadGenerator generator = new LoadGenerator(
                    load.usedConnections(), load.simulatedInstances(environment.prefix()), clientFactory)) {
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
                                LoadPhase.once(load.inFlight, load.registrationTimeout()),
                                measurement.countProgress(load.instanceCount(), "instances have checked in")));
            }
        }
    }
}
