package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A pool with two instances at different nodes, whose lease a benchmark moves. */
public final class MovingPool {

    private static final int PATIENCE_SECONDS = 60;
    private static final int REST_MILLIS = 1_200;

    private final String name;
    private final BlockingQueue<Notification> notifications = new LinkedBlockingQueue<>();
    private final Membership a;
    private final Membership b;
    private long restedAt;

    private record Notification(String instance, long nanos) {}

    public MovingPool(String name, Coordinator left, Coordinator right) throws InterruptedException {
        this.name = name;
        a = join(left, "a");
        b = join(right, "b");
        awaitNotification();
    }

    private Membership join(Coordinator through, String instance) {
        return through.join(
                Member.of(name, instance),
                new GrantListener(epoch -> notifications.add(new Notification(instance, System.nanoTime()))));
    }

    private Notification awaitNotification() throws InterruptedException {
        Notification next = notifications.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        restedAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REST_MILLIS);
        return next;
    }

    public String name() {
        return name;
    }

    /** Whether there is a primary, and the previous one is a candidate like any other. */
    public boolean isSettled() {
        return System.nanoTime() - restedAt > 0 && (a.isPrimary() || b.isPrimary());
    }

    /** Nanoseconds from the move until the other instance is notified. */
    public long move(Consumer<Membership> move, Consumer<Membership> afterwards) throws InterruptedException {
        Membership primary = a.isPrimary() ? a : b;
        long from = System.nanoTime();
        move.accept(primary);
        Notification next = awaitNotification();
        afterwards.accept(primary);
        assertThat(next.instance()).isEqualTo(primary.equals(a) ? "b" : "a");
        return next.nanos() - from;
    }
}
