package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An instance in Python and one in Go have the same job, and share its record. */
final class SharedJobIT {

    private static final String POOL = "/v1/pools/shared";

    @Test
    void eachDueTimeIsDoneOnceOrReportedThroughAHandoverAndAKill(@TempDir Path folder) throws Exception {
        try (TestNode node = ClusterSpec.embedded("shared").startOne(Files.createDirectory(folder.resolve("node")))) {
            node.rest().send("PATCH", POOL + "/settings", "{\"checkInIntervalMs\": 1000, \"leaseTtlMs\": 10000}");
            long firstDue = Instant.now().getEpochSecond();
            node.rest().send("POST", POOL + ":updateCheckpoints", JobRecords.update("tick", firstDue));

            List<Long> done = handOverAndKill(node, folder);

            JsonObject job = node.rest().read(POOL + "/jobs/tick").getAsJsonObject("job");
            long nextDue = Instant.parse(job.get("nextRun").getAsString()).getEpochSecond();
            long missed = job.get("missed").getAsLong();
            long interrupted = job.get("interrupted").getAsLong();
            assertThat(done).doesNotHaveDuplicates().allMatch(due -> due >= firstDue && due < nextDue);
            assertThat(interrupted).isLessThanOrEqualTo(1);
            // The kill may have interrupted a run before or after its output.
            assertThat(nextDue - firstDue - done.size())
                    .as("due times without a run; done: %s, record: %s", done, job)
                    .isBetween(missed, missed + interrupted);
        }
    }

    /** Returns the due times of the runs of both instances. */
    private static List<Long> handOverAndKill(TestNode node, Path folder) throws Exception {
        try (TickingProgram python = TickingProgram.start(ProgramLanguage.PYTHON, "shared", node.url(), folder)) {
            python.awaitMoreRuns();
            try (TickingProgram go = TickingProgram.start(ProgramLanguage.GO, "shared", node.url(), folder)) {
                go.awaitOutput("STANDBY");
                assertThat(go.dueTimes()).isEmpty();

                node.rest().send("POST", POOL + ":switchOver", "{}");
                go.awaitMoreRuns();
                go.kill();
                python.awaitMoreRuns();
                python.stop();

                return Stream.concat(python.dueTimes().stream(), go.dueTimes().stream())
                        .toList();
            }
        }
    }
}
