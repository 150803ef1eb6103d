package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Load of three times the capacity, which is measured first. Check-ins are due at fixed times, in one session per node.
 * One that flow control doesn't admit at its time is counted as held back.
 */
final class Overload {

    private static final int INSTANCES = 30_000;
    private static final int IN_FLIGHT_AT_CAPACITY = 3_000;
    private static final Duration WARM_UP = Duration.ofSeconds(8);
    private static final Duration MEASUREMENT = Duration.ofSeconds(5);

    /** The machine that the manual recommends has this much. */
    private static final long MAX_RESIDENT_MIB = 1_024;

    private final Stage stage;
    private final List<CheckInRequest> checkIns = IntStream.range(0, INSTANCES)
            .mapToObj(i -> CheckInRequest.newBuilder()
                    .setPool("load-" + i / 3)
                    .setInstanceId("i" + i % 3)
                    .build())
            .toList();
    private final List<Session> sessions = new ArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private long sent;
    private volatile boolean isOver;

    private Overload(Stage stage) {
        this.stage = stage;
        stage.all.forEach(node -> sessions.add(new Session(node)));
    }

    static AutoCloseable begin(Stage stage) {
        // Under overload, nodes may reject the probes, which report no lease.
        stage.impair(stage.all);
        List<ProcessHandle> processes = stage.all.stream()
                .map(node -> stage.nodes.process(node).handle())
                .toList();
        Overload load = new Overload(stage);
        load.answeredPerSecond(WARM_UP);
        long capacity = load.answeredPerSecond(MEASUREMENT);
        Thread sender = Threads.start("overload", () -> load.offer(capacity));
        List<Long> resident = new ArrayList<>();
        Thread meter = Threads.start("memory", () -> {
            while (!load.isOver) {
                resident.add(processes.stream()
                        .mapToLong(Overload::residentMiB)
                        .max()
                        .orElseThrow());
                Threads.pause(Duration.ofSeconds(1));
            }
        });
        return () -> {
            load.isOver = true;
            sender.join();
            meter.join();
            long ended = System.nanoTime();
            assertThat(processes).as("nodes after the overload").allMatch(ProcessHandle::isAlive);
            stage.recover();
            long most = resident.stream().max(Long::compare).orElseThrow();
            stage.note("largest node: %d MiB at half time, %d MiB at the end, %d MiB at most; recovered after %d ms"
                    .formatted(
                            resident.get(resident.size() / 2),
                            resident.get(resident.size() - 1),
                            most,
                            (System.nanoTime() - ended) / 1_000_000));
            assertThat(most).as("resident MiB of a node").isLessThan(MAX_RESIDENT_MIB);
        };
    }

    /** Sends as fast as the cluster answers. */
    private long answeredPerSecond(Duration time) {
        long before = answered.get();
        for (long until = System.nanoTime() + time.toNanos(); System.nanoTime() < until; ) {
            send(IN_FLIGHT_AT_CAPACITY
                    - sessions.stream()
                            .mapToLong(session -> session.inFlight.get())
                            .sum());
        }
        return (answered.get() - before) / time.toSeconds();
    }

    private void offer(long capacity) {
        long began = System.nanoTime();
        long sentBefore = sent;
        long answeredBefore = answered.get();
        long rejectedBefore = rejected.get();
        long offered = 0;
        while (!isOver) {
            long due = (System.nanoTime() - began) / 1_000_000 * 3 * capacity / 1_000;
            send(due - offered);
            offered = due;
        }
        sessions.forEach(session -> session.requests.cancel("the load has ended", null));
        long millis = (System.nanoTime() - began) / 1_000_000;
        long served = answered.get() - answeredBefore;
        stage.note("per second: capacity %d; offered %d, held back %d, rejected %d, answered %d"
                .formatted(
                        capacity,
                        offered * 1_000 / millis,
                        (offered - (sent - sentBefore)) * 1_000 / millis,
                        (rejected.get() - rejectedBefore) * 1_000 / millis,
                        served * 1_000 / millis));
        assertThat(served).as("answered check-ins").isPositive().isLessThan(offered * 9 / 10);
    }

    private void send(long count) {
        for (int node : stage.all) {
            if (sessions.get(node).hasEnded) {
                sessions.set(node, new Session(node));
            }
            Session session = sessions.get(node);
            for (long i = node; i < count && session.requests.isReady(); i += sessions.size()) {
                session.inFlight.incrementAndGet();
                session.requests.onNext(SessionRequest.newBuilder()
                        .setId(++sent)
                        .setCheckIn(checkIns.get((int) (sent % INSTANCES)))
                        .build());
            }
        }
        Threads.pause(Duration.ofMillis(1));
    }

    private static long residentMiB(ProcessHandle process) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + process.pid() + "/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1_024)
                    .sum();
        } catch (IOException stopped) {
            return 0;
        }
    }

    private final class Session {

        private final AtomicLong inFlight = new AtomicLong();
        private final ClientCallStreamObserver<SessionRequest> requests;
        private volatile boolean hasEnded;

        Session(int node) {
            requests = (ClientCallStreamObserver<SessionRequest>) LeaseServiceGrpc.newStub(stage.nodes.rawChannel(node))
                    .session(new StreamObserver<>() {
                        @Override
                        public void onNext(SessionResponse response) {
                            if (!response.hasNudge()) {
                                inFlight.decrementAndGet();
                                (response.hasError() ? rejected : answered).incrementAndGet();
                            }
                        }

                        @Override
                        public void onError(Throwable failure) {
                            hasEnded = true;
                        }

                        @Override
                        public void onCompleted() {
                            hasEnded = true;
                        }
                    });
        }
    }
}
