package dev.coordinator.host.compose;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The images of this host that a {@code pull_policy} replaces at a start. Within {@code up}, a registry that is down would prevent
 * the start. So coordctl tries these updates before, for a limited time, and then starts what the host has.
 */
final class ImageUpdates {

    /** A registry that hasn't described the image by then is taken for silent. */
    private static final Duration FIRST_RESPONSE = Duration.ofSeconds(10);

    /** Keeps the output of a command that exceeds its time. */
    private static final String WITHIN_TIME = "timeout -s KILL \"$@\" 2>/dev/null; echo status=$?";

    private final ComposeConfig config;
    private final HostCommands commands;
    private final Time time;

    /** The present images, by their services. */
    private final Map<String, EngineData> images = new TreeMap<>();

    ImageUpdates(ComposeConfig config, HostCommands commands) throws IOException {
        this.config = config;
        this.commands = commands;
        this.time = commands.time();
        List<String> services = servicesOf(config);
        if (!services.isEmpty()) {
            images.putAll(ProjectImages.of(config, commands).present());
            images.keySet().retainAll(services);
        }
    }

    /** The services with such a policy. Compose 1 ignores it. */
    static List<String> servicesOf(ComposeConfig config) {
        return config.startedServices().stream()
                .filter(service -> !config.isOfCompose1()
                        && config.service(service).text("pull_policy").matches("always|build|daily|weekly|every_.*"))
                .toList();
    }

    /** Those whose image this host has. */
    Set<String> services() {
        return images.keySet();
    }

    /** An update that fails or exceeds the time leaves the image as it is. */
    void attempt(ComposeProgram compose, Duration limit) throws InterruptedIOException {
        long startNanos = time.nanoTime();
        Set<String> pulled = new HashSet<>();
        for (Map.Entry<String, EngineData> entry : images.entrySet()) {
            String name = entry.getKey();
            EngineData service = config.service(name);
            Duration left = limit.minus(time.since(startNanos));
            try {
                if (service.text("pull_policy").equals("build")) {
                    commands.run(left, compose.command("build", "--quiet", name));
                } else if (service.has("image")
                        && isDue(service, entry.getValue())
                        && pulled.add(service.text("image"))) {
                    pull(service, left);
                }
            } catch (InterruptedIOException e) {
                throw e;
            } catch (HostCommands.CommandFailedException failed) {
                // The next image may come from another registry.
            } catch (IOException tooSlow) {
                return; // Each further attempt would prolong the outage.
            }
        }
    }

    private boolean isDue(EngineData service, EngineData image) {
        String period = service.text("pull_policy")
                .replace("daily", "1d")
                .replace("weekly", "7d")
                .replace("every_", "");
        int factor = period.matches("\\d+w") ? 7 : 1;
        Duration interval = DurationText.parse(factor == 1 ? period : period.replace('w', 'd'))
                .orElse(Duration.ZERO)
                .multipliedBy(factor);
        try {
            return interval.isZero()
                    || OffsetDateTime.parse(image.text("Metadata", "LastTagTime"))
                            .toInstant()
                            .plus(interval)
                            .isBefore(time.instant());
        } catch (DateTimeParseException neverTagged) {
            return true;
        }
    }

    private void pull(EngineData service, Duration limit) throws IOException {
        List<String> pull = new ArrayList<>(ContainerEngine.DOCKER.command("pull"));
        if (service.has("platform")) {
            pull.add("--platform=" + service.text("platform"));
        }
        pull.addAll(List.of("--", service.text("image")));
        long seconds = Math.clamp(limit.toSeconds(), 1, FIRST_RESPONSE.toSeconds());
        List<String> first = new ArrayList<>(List.of("sh", "-c", WITHIN_TIME, "sh", Long.toString(seconds)));
        first.addAll(pull);
        String output = commands.run(first);
        if (output.strip().endsWith("status=137")) {
            if (!output.contains("Pulling from")) {
                throw new IOException("the registry is silent");
            }
            commands.run(limit.minusSeconds(seconds), pull);
        }
    }
}
