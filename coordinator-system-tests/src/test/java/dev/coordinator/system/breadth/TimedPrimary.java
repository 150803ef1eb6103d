package dev.coordinator.system.breadth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.Role;
import java.util.Map;

/** The only instance of a pool. It adds the time of each check-in to a row, and asserts that it is primary. */
final class TimedPrimary {

    private final ApiConnection connection;
    private final CheckInRequest.Builder request;

    TimedPrimary(ApiConnection connection, String pool, Map<String, String> labels) {
        this.connection = connection;
        this.request = CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId("only")
                .setIncarnation(1)
                .putAllLabels(labels);
    }

    void checkIn(Row row) throws Exception {
        request.setHoldingEpoch(send(row, request.clearCheckpointWrite()).getEpoch());
    }

    void writeCheckpoints(Row row, Map<String, String> values) throws Exception {
        request.setCheckpointWrite(
                CheckpointWrite.newBuilder().setEpoch(request.getHoldingEpoch()).putAllValues(values));
        assertThat(send(row, request).getCheckpointWrite().getOutcome())
                .isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
    }

    private CheckInResponse send(Row row, CheckInRequest.Builder next) throws Exception {
        CheckInRequest numbered = next.setSeq(next.getSeq() + 1).build();
        CheckInResponse response = row.time(() -> connection.checkIn(numbered));
        assertThat(response.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        return response;
    }
}
