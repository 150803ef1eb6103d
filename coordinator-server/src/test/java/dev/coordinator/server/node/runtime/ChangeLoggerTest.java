package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.replication.ChangeListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ChangeLoggerTest {

    private static final Change GRANTED = new Change(
            new PoolName("billing"),
            ChangeKind.GRANTED,
            new Trigger(ChangeCause.EXPIRED, Requester.NONE, 0),
            Optional.of(new InstanceId("a")),
            Optional.of(new InstanceId("b")),
            7,
            0,
            12,
            0,
            0,
            List.of(),
            Optional.empty());

    private final List<Change> passedOn = new ArrayList<>();
    private final ChangeListener next = new ChangeListener() {
        @Override
        public void announced(long logIndex, List<Change> changes) {
            passedOn.addAll(changes);
        }

        @Override
        public void applied(long logIndex, List<Change> changes) {
            passedOn.addAll(changes);
        }

        @Override
        public void stateReplaced(long logIndex) {}
    };

    @Test
    void listenersReceiveChangesBeforeAnythingIsLogged() {
        List<Runnable> waiting = new ArrayList<>();

        new ChangeLogger(next, waiting::add).applied(1, List.of(GRANTED));

        assertThat(passedOn).containsExactly(GRANTED);
        assertThat(waiting).hasSize(1);
    }

    @Test
    void lineHasTheRequesterAndCommentAndStaysOneLine() {
        Change drain = new Change(
                new PoolName("billing"),
                ChangeKind.DRAINING,
                new Trigger(
                        ChangeCause.SWITCHOVER,
                        new Requester("alice@laptop from ::1", "so \"new\"\nevent=x\u2028\\"),
                        0),
                Optional.of(new InstanceId("a")),
                Optional.of(new InstanceId("b")),
                7,
                0,
                List.of());

        assertThat(ChangeLogger.line(9, drain))
                .isEqualTo("event=draining pool=billing from=a to=b epoch=7 cause=switchover"
                        + " actor=\"alice@laptop from ::1\" comment=\"so \\\"new\\\"?event=x?\\\\\" index=9");
    }

    @Test
    void lineHasTheNumberOfMissedCheckIns() {
        Change expiry = new Change(
                new PoolName("billing"),
                ChangeKind.VACATED,
                new Trigger(ChangeCause.EXPIRED, Requester.NONE, 4),
                Optional.of(new InstanceId("a")),
                Optional.empty(),
                7,
                0,
                List.of());

        assertThat(ChangeLogger.line(9, expiry))
                .isEqualTo("event=vacated pool=billing from=a epoch=7 cause=expired missed=4 index=9");
    }

    @Test
    void fullQueueOfTheWriterDelaysAndLosesNoChange() {
        ChangeLogger log = new ChangeLogger(next, line -> {
            throw new RejectedExecutionException("full");
        });

        log.applied(1, List.of(GRANTED));
        log.applied(2, List.of(GRANTED));

        assertThat(passedOn).containsExactly(GRANTED, GRANTED);
    }
}
