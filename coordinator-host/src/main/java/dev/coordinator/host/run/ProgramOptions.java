package dev.coordinator.host.run;

import com.google.common.base.Enums;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.DaemonsOption;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.SignalScope;
import dev.coordinator.host.liveness.HealthChecker;
import dev.coordinator.host.liveness.HealthMode;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for the program: stop, restart, health checks and hooks. */
final class ProgramOptions {

    @Option(
            names = "--stdin",
            order = 8,
            description = "Connect the program to the standard input of coordctl. Default: its input is empty.")
    private boolean input;

    @Option(
            names = "--stop-signal",
            order = 9,
            paramLabel = "NAME",
            converter = StopSignalConverter.class,
            description = "Signal that asks the program to stop: TERM (default), INT, QUIT, HUP, USR1, USR2 or WINCH.")
    @Nullable
    private String stopSignal;

    @Option(
            names = "--stop-timeout",
            order = 10,
            paramLabel = "DURATION",
            description = "Time from the stop signal to KILL, which always comes before the lease ends. Default: 10s. "
                    + "After a failure, less if the pool's lease is short.")
    @Nullable
    private Duration stopTimeout;

    @Option(
            names = "--restart",
            order = 11,
            paramLabel = "WHEN",
            converter = RestartModeConverter.class,
            defaultValue = "never",
            description = "When to restart the program after it has exited: never (default), on-failure or always.")
    private RestartPolicy.Mode restart = RestartPolicy.Mode.NEVER;

    @Option(
            names = "--restart-delay",
            order = 12,
            paramLabel = "DURATION",
            defaultValue = "1s",
            description = "Delay before the first restart, doubled for each further one in a row. Default: "
                    + "${DEFAULT-VALUE}.")
    private Duration restartDelay = Duration.ZERO;

    @Option(
            names = "--restart-max-delay",
            order = 13,
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Maximum restart delay. Default: ${DEFAULT-VALUE}.")
    private Duration restartMaxDelay = Duration.ZERO;

    @Option(
            names = "--restart-limit",
            order = 14,
            paramLabel = "N",
            defaultValue = "5",
            description = "Maximum number of restarts in a row; then coordctl exits with the program's status. The "
                    + "count is reset after the program has run for a minute. Default: ${DEFAULT-VALUE}.")
    private int restartLimit;

    @Option(
            names = "--signal-scope",
            order = 15,
            paramLabel = "auto|first|group",
            converter = SignalScopeConverter.class,
            description =
                    "Which processes receive HUP, USR1 and USR2. first: only the program itself. group: its process "
                            + "group. auto (default): that group, without the workers that the signal would kill.")
    private SignalScope signalScope = SignalScope.AUTO;

    @Mixin
    private final DaemonsOption daemons = new DaemonsOption();

    @Option(
            names = "--health-command",
            order = 20,
            paramLabel = "LINE",
            description = "Shell command that checks whether this instance may be primary. Unless --health-mode is "
                    + "prefer, the instance joins the pool after its first success.")
    @Nullable
    private String healthCommand;

    @Option(
            names = "--health-interval",
            order = 21,
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Time between two health checks. Default: ${DEFAULT-VALUE}.")
    private Duration healthInterval = Duration.ZERO;

    @Option(
            names = "--health-timeout",
            order = 22,
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Time limit of a health check; then it is killed and has failed. Default: ${DEFAULT-VALUE}.")
    private Duration healthTimeout = Duration.ZERO;

    @Option(
            names = "--health-failures",
            order = 23,
            paramLabel = "N",
            defaultValue = "3",
            description = "Failed health checks in a row that make the instance unelectable; one success makes it "
                    + "electable again. Default: ${DEFAULT-VALUE}.")
    private int healthFailures;

    @Option(
            names = "--health-mode",
            order = 23,
            paramLabel = "require|prefer",
            converter = HealthModeConverter.class,
            description =
                    "What a failing health check means for an address, a service or a container. require (default): "
                            + "this host can't be primary. prefer: it gives way only to a better host.")
    private HealthMode healthMode = HealthMode.REQUIRE;

    @Option(
            names = "--on-primary",
            order = 31,
            paramLabel = "LINE",
            description = "Shell command to run before the program is started.")
    @Nullable
    private String onPrimary;

    @Option(
            names = "--on-standby",
            order = 32,
            paramLabel = "LINE",
            description = "Shell command to run after the program has ended, and before the lease is handed over if "
                    + "there is time. It does not run if coordctl is killed, so don't rely on it to release "
                    + "exclusive resources.")
    @Nullable
    private String onStandby;

    @Option(
            names = "--hook-timeout",
            order = 33,
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Time limit of each of these two commands. Default: ${DEFAULT-VALUE}.")
    private Duration hookTimeout = Duration.ZERO;

    SignalScope signalScope() {
        return signalScope;
    }

    HealthMode healthMode() {
        return healthMode;
    }

    boolean input() {
        return input;
    }

    Daemons daemons() {
        return daemons.declaration();
    }

    Optional<String> stopSignal() {
        return Optional.ofNullable(stopSignal);
    }

    Optional<Duration> stopTimeout() {
        return Optional.ofNullable(stopTimeout);
    }

    /** Whether an option is given that only fits a process that coordctl starts itself. */
    boolean describesProcess() {
        return input || signalScope != SignalScope.AUTO || stopSignal != null || restartsProgram();
    }

    boolean restartsProgram() {
        return restart != RestartPolicy.Mode.NEVER;
    }

    RestartPolicy restarts(RandomGenerator random) {
        CommonOptions.requireRange("--restart-limit", restartLimit, 0, Integer.MAX_VALUE);
        requireTime("--restart-delay", restartDelay);
        requireTime("--restart-max-delay", restartMaxDelay);
        return new RestartPolicy(restart, restartDelay, restartMaxDelay, restartLimit, random);
    }

    Optional<HealthChecker> health(
            Supplier<ProgramGuard> guard, Map<String, String> environment, Consumer<String> reporter, Time time) {
        CommonOptions.requireRange("--health-failures", healthFailures, 1, Integer.MAX_VALUE);
        requireTime("--health-interval", healthInterval);
        requireTime("--health-timeout", healthTimeout);
        if (healthMode == HealthMode.PREFER && healthCommand == null) {
            throw new UsageException("--health-mode prefer needs --health-command.");
        }
        return Optional.ofNullable(healthCommand)
                .map(line -> new HealthChecker(
                        guard,
                        ProcessSpec.shellCommand(line, environment),
                        healthInterval,
                        healthTimeout,
                        healthFailures,
                        healthMode,
                        reporter,
                        time));
    }

    Optional<ProcessSpec> onPrimary(Map<String, String> environment) {
        return Optional.ofNullable(onPrimary)
                .map(line -> ProcessSpec.shellCommand(line, environment).withDaemons(daemons()));
    }

    Optional<ProcessSpec> onStandby(Map<String, String> environment) {
        return Optional.ofNullable(onStandby).map(line -> ProcessSpec.shellCommand(line, environment));
    }

    Duration hookTimeout() {
        requireTime("--hook-timeout", hookTimeout);
        return hookTimeout;
    }

    /** Requires a time that a timer can measure and that fits into nanoseconds. */
    private static void requireTime(String option, Duration value) {
        CommonOptions.requireRange(option, value, Duration.ofMillis(10), Duration.ofDays(7));
    }

    /** Converter for signal names, with or without the prefix SIG. */
    static final class StopSignalConverter implements ITypeConverter<String> {

        private static final List<String> NAMES = List.of("TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH");

        @Override
        public String convert(String value) {
            String name = value.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
            if (!NAMES.contains(name)) {
                throw new TypeConversionException("'" + value + "' is not one of " + String.join(", ", NAMES));
            }
            return name;
        }
    }

    /** Converter for the values of {@code --restart}. */
    static final class RestartModeConverter implements ITypeConverter<RestartPolicy.Mode> {

        @Override
        public RestartPolicy.Mode convert(String value) {
            for (RestartPolicy.Mode mode : RestartPolicy.Mode.values()) {
                if (mode.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(value)) {
                    return mode;
                }
            }
            throw new TypeConversionException("'" + value + "' is not one of never, on-failure, always");
        }
    }

    /** Converter for the values of {@code --health-mode}. */
    static final class HealthModeConverter implements ITypeConverter<HealthMode> {

        @Override
        public HealthMode convert(String value) {
            return Enums.getIfPresent(HealthMode.class, value.toUpperCase(Locale.ROOT))
                    .toJavaUtil()
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' is not one of require, prefer"));
        }
    }

    /** Converter for the values of {@code --signal-scope}. */
    static final class SignalScopeConverter implements ITypeConverter<SignalScope> {

        @Override
        public SignalScope convert(String value) {
            return Stream.of(SignalScope.values())
                    .filter(scope -> scope.name().equalsIgnoreCase(value))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' is not one of auto, first, group"));
        }
    }
}
