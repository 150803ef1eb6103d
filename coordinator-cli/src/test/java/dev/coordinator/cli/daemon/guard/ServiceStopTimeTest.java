package dev.coordinator.cli.daemon.guard;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.cli.daemon.service.ServiceGate;
import dev.coordinator.cli.daemon.service.ServicePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServiceStopTimeTest {

    @Test
    void theWarningNamesTheShortestTtlThatFits() {
        Optional<Duration> needed = Optional.of(Duration.ofMinutes(5));

        assertThat(warning(needed, true, 120))
                .hasValue(
                        "Warning: db.service may take 5m to stop, but with this lease it is killed after 42s. A TTL of"
                                + " 636s would fit: coordctl pool set db --lease-ttl 636s --check-in-interval 30s --safety-margin 5s");
        assertThat(warning(needed, true, 635)).isPresent();
        assertThat(warning(needed, true, 636)).isEmpty();
    }

    @Test
    void noTtlFitsAServiceWithoutALimit() {
        assertThat(warning(Optional.empty(), true, 120)).get().asString().contains("No lease is that long");
    }

    @Test
    void theUsualLimitOfSystemdIsNoReasonToWarn() {
        assertThat(warning(Optional.of(ofSeconds(90)), false, 120)).isEmpty();
    }

    private static Optional<String> warning(Optional<Duration> timeout, boolean isOwn, int ttlSeconds) {
        ServicePlan plan =
                new ServicePlan(new ServiceGate("db.service"), Path.of("/"), List.of(), List.of(), timeout, isOwn);
        return ServiceStopTime.warning(
                "db", "db.service", plan, new LeaseSettings(ofSeconds(ttlSeconds), ofSeconds(5), ofSeconds(30)));
    }
}
