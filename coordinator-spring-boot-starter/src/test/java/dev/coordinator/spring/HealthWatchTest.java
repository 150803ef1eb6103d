package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** When the health of the application counts as a failing part. */
final class HealthWatchTest {

    private final List<Boolean> reports = new ArrayList<>();

    /** One letter for each check: Up or Down, and then whether a failure is reported. */
    @ParameterizedTest
    @CsvSource({"UUUU, ....", "DDUDDU, ......", "DDDD, ..FF", "DDDUD, ..F.."})
    void onlyThreeBadChecksInARowAreReported(String checks, String expected) {
        try (HealthWatch watch = watch(
                () -> checks.charAt(reports.size()) == 'U' ? Optional.empty() : Optional.of("DOWN: db"),
                Runnable::run)) {
            checks.chars().forEach(_ -> watch.tick());
        }

        assertThat(reports)
                .isEqualTo(expected.chars().mapToObj(letter -> letter == 'F').toList());
    }

    @Test
    void checkThatHangsIsReportedUntilItRespondsAndGetsOneThread() {
        List<Runnable> begun = new ArrayList<>();
        try (HealthWatch watch = watch(Optional::empty, begun::add)) {
            watch.tick();
            watch.tick();
            watch.tick();
            assertThat(begun).hasSize(1);

            begun.getFirst().run();
        }

        assertThat(reports).containsExactly(false, true, false);
    }

    @ParameterizedTest
    @CsvSource({
        "db, DOWN, other, DOWN: db",
        "db, OUT_OF_SERVICE, other,",
        "coordinator, DOWN, other,",
        "mail, DOWN, give-way,"
    })
    void onlyOtherIndicatorsThatAreDownCount(String indicator, String status, String group, String problem) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HealthContributorRegistryAutoConfiguration.class, HealthEndpointAutoConfiguration.class))
                .withPropertyValues("management.endpoint.health.group." + group + ".include=fine")
                .withBean("fine", HealthIndicator.class, () -> () -> Health.up().build())
                .withBean(
                        indicator,
                        HealthIndicator.class,
                        () -> () -> Health.status(status).build())
                .run(context -> assertThat(HealthWatch.problemOf(context.getBean(HealthEndpoint.class)))
                        .isEqualTo(Optional.ofNullable(problem)));
    }

    private HealthWatch watch(Supplier<Optional<String>> check, Executor threads) {
        return new HealthWatch(check, threads, problem -> reports.add(problem.isPresent()), new ManualTime());
    }
}
