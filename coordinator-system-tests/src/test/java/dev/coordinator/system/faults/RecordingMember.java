package dev.coordinator.system.faults;

import static java.util.stream.Collectors.joining;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.tls.ClientTls;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Program of a {@link RecordingClient} in Java, as a member of one pool. */
public final class RecordingMember {

    private final PrintStream out;
    private final Membership membership;
    private final boolean writes;
    private long written;
    private volatile boolean isWorking;

    private RecordingMember(PrintStream out, Membership membership, boolean writes) {
        this.out = out;
        this.membership = membership;
        this.writes = writes;
    }

    public static void main(String[] arguments) throws InterruptedException {
        PrintStream out = System.out;
        System.setOut(System.err); // for the log
        CheckInRecorder.install(out);
        CoordinatorBuilder builder = Coordinator.to(Endpoint.parseAll(arguments[1].split(",", -1)));
        try (Coordinator coordinator = arguments[2].isEmpty()
                ? builder.connect()
                : builder.tls(ClientTls.trusting(Path.of(arguments[2]))).connect()) {
            for (int pool = 4; pool < arguments.length; pool++) {
                Member member = Member.of(arguments[pool], arguments[0]);
                Membership membership = coordinator.join(
                        arguments[3].isEmpty()
                                ? member
                                : member.endsWithProcess(true).stateDirectory(Path.of(arguments[3])));
                membership.whilePrimary(new RecordingMember(out, membership, pool > 4)::work);
            }
            new CountDownLatch(1).await();
        }
    }

    private void work(Epoch epoch) {
        print(
                System.nanoTime(),
                epoch,
                "began"
                        + membership.checkpoints(epoch).values().entrySet().stream()
                                .map(value -> " " + value)
                                .collect(joining()));
        isWorking = true;
        CompletableFuture<Void> writer =
                CompletableFuture.runAsync(() -> write(epoch), task -> Threads.start("writer", task));
        for (long now = System.nanoTime(); isPrimary(epoch); now = System.nanoTime()) {
            print(now, epoch, "held");
            Threads.pause(Duration.ofMillis(writes ? 20 : 200));
        }
        print(System.nanoTime(), epoch, "ended");
        isWorking = false;
        writer.join();
    }

    private boolean isPrimary(Epoch epoch) {
        return !Thread.currentThread().isInterrupted()
                && membership.fencingToken().equals(OptionalLong.of(epoch.number()));
    }

    private void write(Epoch epoch) {
        while (writes && isWorking) {
            String name = "c" + ++written % 4;
            String value = epoch + "-" + written;
            print(System.nanoTime(), epoch, "sent " + name + "=" + value);
            try {
                membership.writeCheckpoints(epoch, Map.of(name, value));
                print(System.nanoTime(), epoch, "confirmed " + name + "=" + value);
            } catch (CheckpointException unconfirmed) {
                System.err.println(unconfirmed.getMessage());
            }
            Threads.pause(Duration.ofMillis(300));
        }
    }

    private void print(long nanos, Epoch epoch, String text) {
        out.print(nanos + " " + membership.member().pool() + " " + epoch + " " + text + "\n");
    }
}
