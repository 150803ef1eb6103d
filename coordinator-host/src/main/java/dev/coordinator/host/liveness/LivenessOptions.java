package dev.coordinator.host.liveness;

import static java.util.Objects.requireNonNullElse;

import com.google.common.net.HostAndPort;
import dev.coordinator.client.Epoch;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.liveness.LivenessCheck.LivenessTiming;
import dev.coordinator.time.Time;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the liveness check, which probes the program on the primary. */
public final class LivenessOptions {

    private static final String PROBES = "--liveness-command, --liveness-http and --liveness-tcp";
    private static final Duration MIN_TIME = Duration.ofMillis(10);
    private static final Duration MAX_TIME = Duration.ofDays(7);

    @Option(
            names = "--liveness-command",
            order = 24,
            paramLabel = "LINE",
            description = "Shell command that checks whether the program works. It runs only on the primary. If it "
                    + "keeps failing, the program is stopped and a standby takes over.")
    @Nullable
    private String command;

    @Option(
            names = "--liveness-http",
            order = 25,
            paramLabel = "URL",
            description = "The same check with a GET request, whose status must be from 200 to 399.")
    @Nullable
    private String url;

    @Option(
            names = "--liveness-tcp",
            order = 26,
            paramLabel = "HOST:PORT",
            description = "The same check with a TCP connection. It doesn't notice a frozen program, for which the "
                    + "kernel still accepts connections.")
    @Nullable
    private String address;

    @Option(
            names = "--liveness-start-period",
            order = 27,
            paramLabel = "DURATION",
            description = "Time for the program to start up. Failed liveness checks don't count until it has passed "
                    + "or a check has succeeded. Default: 1m.")
    @Nullable
    private Duration startPeriod;

    @Option(
            names = "--liveness-interval",
            order = 28,
            paramLabel = "DURATION",
            description = "Time between two liveness checks. Default: 10s.")
    @Nullable
    private Duration interval;

    @Option(
            names = "--liveness-timeout",
            order = 29,
            paramLabel = "DURATION",
            description = "Time limit of a liveness check; then it has failed. Default: 5s.")
    @Nullable
    private Duration timeout;

    @Option(
            names = "--liveness-failures",
            order = 30,
            paramLabel = "N",
            description = "Failed liveness checks in a row after which the program is stopped. Default: 3.")
    @Nullable
    private Integer failures;

    /** Whether a check was requested. */
    public boolean isGiven() {
        return countGiven(command, url, address) > 0;
    }

    /**
     * Returns the check; empty if none was requested. It runs nothing yet.
     *
     * @param environment of the command
     * @throws UsageException if an option is wrong
     */
    public Optional<HangDetector> check(
            Supplier<ProgramGuard> guard, Map<String, String> environment, Consumer<String> reporter, Time time) {
        if (countGiven(command, url, address) > 1) {
            throw new UsageException("Use only one of " + PROBES + ".");
        }
        String subject;
        Function<Epoch, Probe> probes;
        if (command != null) {
            ProcessSpec line = ProcessSpec.shellCommand(requireCommand(command), environment);
            subject = "the command";
            probes = epoch -> new CommandProbe(
                    guard, line.with("COORDINATOR_EPOCH", epoch.toString()), CommandProbe.NOT_RUN, time);
        } else if (url != null) {
            URI parsed = parseUrl(url);
            subject = "the request to " + parsed.getRawAuthority(); // The rest may contain a secret.
            probes = _ -> SocketProbe.http(parsed, time);
        } else if (address != null) {
            HostAndPort parsed = parseAddress(address);
            subject = "the connection to " + parsed;
            probes = _ -> SocketProbe.tcp(parsed, time);
        } else if (countGiven(startPeriod, interval, timeout, failures) > 0) {
            throw new UsageException("The options of the liveness check need one of " + PROBES + ".");
        } else {
            return Optional.empty();
        }
        return Optional.of(new LivenessCheck(subject, probes, timing(), reporter, time));
    }

    private LivenessTiming timing() {
        LivenessTiming timing = new LivenessTiming(
                requireNonNullElse(startPeriod, Duration.ofMinutes(1)),
                requireNonNullElse(interval, Duration.ofSeconds(10)),
                requireNonNullElse(timeout, Duration.ofSeconds(5)),
                requireNonNullElse(failures, 3));
        CommonOptions.requireRange("--liveness-start-period", timing.startPeriod(), Duration.ZERO, MAX_TIME);
        CommonOptions.requireRange("--liveness-interval", timing.interval(), MIN_TIME, MAX_TIME);
        CommonOptions.requireRange("--liveness-timeout", timing.timeout(), MIN_TIME, MAX_TIME);
        CommonOptions.requireRange("--liveness-failures", timing.failures(), 1, Integer.MAX_VALUE);
        return timing;
    }

    private static long countGiven(@Nullable Object... options) {
        return Stream.of(options).filter(Objects::nonNull).count();
    }

    /** An empty command, as from a variable that isn't set, would always succeed. */
    private static String requireCommand(String line) {
        if (line.isBlank()) {
            throw new UsageException("--liveness-command must not be empty.");
        }
        return line;
    }

    private static URI parseUrl(String text) {
        try {
            URI url = new URI(text);
            String authority = requireNonNullElse(url.getRawAuthority(), "");
            if (authority.contains("@")) {
                throw new UsageException(
                        "--liveness-http takes no user or password. Use --liveness-command with curl.");
            }
            if (String.valueOf(url.getScheme()).matches("(?i)https?")
                    && isComplete(HostAndPort.fromString(authority).withDefaultPort(80))) {
                return url;
            }
        } catch (URISyntaxException | IllegalArgumentException _) {
            // The message below shows what is expected.
        }
        throw new UsageException(
                "--liveness-http must be a URL such as http://127.0.0.1:8080/health, not '" + text + "'.");
    }

    private static HostAndPort parseAddress(String text) {
        try {
            HostAndPort address = HostAndPort.fromString(text);
            if (isComplete(address)) {
                return address;
            }
        } catch (IllegalArgumentException _) {
            // The message below shows what is expected.
        }
        throw new UsageException(
                "--liveness-tcp must be a host and a port from 1 to 65535, such as 127.0.0.1:1883, not '" + text
                        + "'.");
    }

    private static boolean isComplete(HostAndPort address) {
        return address.getHost().matches("[^\\s/]+") && address.getPortOrDefault(0) > 0;
    }
}
