package dev.coordinator.server.replication;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Fairness of the command queue: a sender that floods it delays only itself. */
final class FairnessTest {

    private static final QuotaKey NOISY = new QuotaKey("noisy");
    private static final QuotaKey QUIET = new QuotaKey("quiet");
    private static final Command RENEWAL = PipelineFixture.renewal(new ReportedEpoch.Claimed(1));
    private static final int FLOOD = 50_000;

    private final CommandQueue commandQueue = new CommandQueue(PipelineFixture.PLENTY);

    @Test
    void senderOfFewCommandsIsInTheNextBatchDespiteAFlood() {
        send(NOISY, FLOOD);
        send(QUIET, 100);

        assertThat(ofEach(commandQueue.takeBatch())).containsEntry(QUIET, 100L).containsEntry(NOISY, 8_092L);
    }

    @Test
    void busySendersShareABatchEquallyAndOtherNodesReceiveHalf() {
        send(NOISY, FLOOD);
        send(QUIET, FLOOD);
        send(QuotaKey.FORWARDED, FLOOD);

        Map<QuotaKey, Long> shares = ofEach(commandQueue.takeBatch());

        assertThat(shares.get(QuotaKey.FORWARDED)).isBetween(4_000L, 4_200L);
        assertThat(shares.get(NOISY)).isBetween(2_000L, 2_100L);
        assertThat(shares.get(QUIET)).isBetween(2_000L, 2_100L);
    }

    @Test
    void commandsOfOneSenderKeepTheirOrder() {
        List<PendingCommand> received = IntStream.range(0, 3_000)
                .mapToObj(each -> waiting(NOISY, PipelineFixture.checkIn("p", "i" + each)))
                .toList();
        received.forEach(pendingCommand -> commandQueue.add(pendingCommand, Urgency.NOW));
        send(QUIET, 3_000);

        assertThat(commandQueue.takeBatch().stream()
                        .filter(each -> each.quotaKey().equals(NOISY))
                        .toList())
                .isEqualTo(received);
    }

    @Test
    void floodLeavesRoomInTheQueueForOtherSenders() {
        AdmissionPolicy admissionPolicy = new AdmissionPolicy(1_000, 1 << 20);
        int admitted = 0;
        while (admissionPolicy.admits(RENEWAL, commandQueue.usageOfClass(NOISY), commandQueue.usageOfSender(NOISY))) {
            send(NOISY, 1);
            admitted++;
        }

        assertThat(admitted).isEqualTo(501);
        assertThat(admissionPolicy.admits(RENEWAL, commandQueue.usageOfClass(QUIET), commandQueue.usageOfSender(QUIET)))
                .isTrue();
        assertThat(admissionPolicy.admits(
                        PipelineFixture.checkIn("p", "a"),
                        commandQueue.usageOfClass(QUIET),
                        commandQueue.usageOfSender(QUIET)))
                .isTrue();
    }

    @Test
    void senderWithoutWaitingCommandsIsForgotten() {
        send(NOISY, 10);
        List<PendingCommand> batch = commandQueue.takeBatch();
        assertThat(commandQueue.usageOfSender(NOISY).commands()).isEqualTo(10);

        commandQueue.release(batch);

        assertThat(commandQueue.usageOfSender(NOISY).commands()).isZero();
        assertThat(commandQueue.commands()).isZero();
        assertThat(commandQueue.bytes()).isZero();
    }

    private void send(QuotaKey quotaKey, int number) {
        for (int i = 0; i < number; i++) {
            commandQueue.add(waiting(quotaKey, RENEWAL), Urgency.NOW);
        }
    }

    private static PendingCommand waiting(QuotaKey quotaKey, Command command) {
        return PendingCommand.of(quotaKey, command, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {}

            @Override
            public void failed(CommandFailure commandFailure) {}
        });
    }

    private static Map<QuotaKey, Long> ofEach(List<PendingCommand> batch) {
        return batch.stream().collect(groupingBy(PendingCommand::quotaKey, counting()));
    }
}
