package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.service.ServiceState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A worker without a process, which waits for its restart. */
final class WatchedMemberTest {

    private static final MemberFacts NO_PROCESS = new MemberFacts(false, false, Optional.empty());

    private final WatchedMember worker = new WatchedMember("worker.service", Duration.ZERO);
    private int questions;

    @Test
    void afterARunThatHasSucceededItIsAliveForAnyTime() {
        assertThat(watchForAnHour(true)).isEmpty();
        assertThat(worker.hasStarted()).isTrue();
        assertThat(worker.partsDown(Duration.ofHours(1))).isEmpty();
        assertThat(questions).as("one each 5 s").isBetween(720, 722);
    }

    @Test
    void afterACrashItFails() {
        assertThat(watchForAnHour(false)).hasValue("worker.service has had no process for 30s");
    }

    private Optional<String> watchForAnHour(boolean hasSucceeded) {
        Optional<String> failure = Optional.empty();
        for (int second = 1; second <= 3_600 && failure.isEmpty(); second++) {
            Duration now = Duration.ofSeconds(second);
            if (worker.beginQuestion(now, NO_PROCESS)) {
                questions++;
                worker.responded(
                        Optional.of(new ServiceState(false, hasSucceeded, hasSucceeded, "", List.of(), List.of())));
            }
            failure = worker.judge(now, NO_PROCESS);
        }
        return failure;
    }
}
