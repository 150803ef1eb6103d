package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.ServicePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceStopTimeTest {

    @TempDir
    Path root;

    @Test
    void theWarningNamesTheCostOfALongerLeaseButNoTtl() throws IOException {
        assertThat(warning("5min", 120))
                .hasValue("db.service may take 5m to stop, but a planned move kills it after 42s. Only a"
                        + " lease of several minutes gives it more time, but a dead host is then replaced later.");
    }

    @ParameterizedTest
    @CsvSource({"5min, 635, true", "5min, 636, false", "infinity, 10800, true", "1min 30s, 120, false", "30s, 40, false"
    })
    void onlyALimitOfItsOwnThatTheLeaseCutsShortIsAReasonToWarn(String limit, int ttlSeconds, boolean warns)
            throws IOException {
        assertThat(warning(limit, ttlSeconds).isPresent()).isEqualTo(warns);
    }

    private Optional<String> warning(String limit, int ttlSeconds) throws IOException {
        ServicePlan plan = new FakeHost(root)
                .addService("db.service", "TimeoutStopUSec=" + limit)
                .service("--unit=db")
                .inspect();
        return ServiceStopTime.warning(
                plan.members().get(0),
                new LeaseSettings(Duration.ofSeconds(ttlSeconds), Duration.ofSeconds(5), Duration.ofSeconds(30)));
    }
}
