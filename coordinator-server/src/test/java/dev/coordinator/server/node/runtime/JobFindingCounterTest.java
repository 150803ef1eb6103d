package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.dns.PoolState;
import dev.coordinator.server.metrics.JobFindingCount;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobFindingCounterTest {

    private final ManualTime time = new ManualTime();
    private final List<JobFindingCount> counts = new ArrayList<>();
    private final AtomicInteger scrapes = new AtomicInteger();
    private final JobFindingCounter counter = new JobFindingCounter(counts::add, time);
    private final PoolState state = new PoolState()
            .apply(new LeaseStateMachine().initialCommand().orElseThrow())
            .checkIn("billing", "a", "");

    @Test
    void scrapesShareACountForThreeMillisecondsPerJob() {
        scrape();
        addTwoJobs();
        scrape();
        time.advance(Duration.ofMillis(5));
        scrape();
        assertThat(counts).hasSize(2);

        time.advance(Duration.ofMillis(1));
        scrape();

        assertThat(counts).hasSize(3);
        assertThat(scrapes).hasValue(4);
    }

    @ParameterizedTest
    @CsvSource({"6, 1", "11, 1", "12, 2"})
    void aScrapeWaitsForTheNextCountOnlyIfTheLastIsOld(long ageMillis, int countsAtResponse) {
        addTwoJobs();
        scrape();
        time.advance(Duration.ofMillis(ageMillis));
        List<Integer> responses = new ArrayList<>();

        counter.refresh(state, () -> responses.add(counts.size()));

        assertThat(responses).containsExactly(countsAtResponse);
        assertThat(counts).hasSize(2);
    }

    private void addTwoJobs() {
        state.apply(new Command.UpdateCheckpoints(
                new PoolName("billing"),
                new TreeMap<>(Map.of("job/one", "{}", "job/two", "{}")),
                false,
                Requester.NONE,
                Optional.empty()));
    }

    private void scrape() {
        counter.refresh(state, scrapes::incrementAndGet);
    }
}
