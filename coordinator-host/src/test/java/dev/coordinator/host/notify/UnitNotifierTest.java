package dev.coordinator.host.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.linux.NativeLibc;
import dev.coordinator.host.linux.NotifySocket;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a unit with {@code Type=notify} receives. The test has a socket of its own, and plays systemd and the program. */
class UnitNotifierTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final String address = "@test-" + UUID.randomUUID();
    private final ManualTime time = new ManualTime();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<String> alerts = new CopyOnWriteArrayList<>();
    private final List<String> hangs = new CopyOnWriteArrayList<>();

    @AutoClose
    private NotifySocket socket;

    @BeforeEach
    void listen() throws IOException {
        socket = new NotifySocket(NativeLibc.load());
        socket.listen(address, message -> received.add(message.text()));
    }

    @Test
    void aStandbyIsReadyAndTheStatusFollowsTheRole() {
        AtomicReference<String> role = new AtomicReference<>("Standby");
        try (UnitNotifier unit = open(Map.of("NOTIFY_SOCKET", address)).orElseThrow()) {
            unit.start(() -> Objects.requireNonNull(role.get()));
            time.awaitTimer(Duration.ofMinutes(1));
            role.set("Primary");
            unit.refresh();
            await().until(() -> received.contains("STATUS=Primary"));
            unit.reloaded();
            unit.stopping();
            unit.reloaded();

            await().until(() -> received.contains("STOPPING=1"));
            assertThat(received)
                    .containsExactly(
                            "STATUS=Standby",
                            "READY=1",
                            "STATUS=Primary",
                            "RELOADING=1\nMONOTONIC_USEC=" + time.nanoTime() / 1000,
                            "READY=1",
                            "STOPPING=1");
        }
    }

    @Test
    void theWatchdogIsServedOnlyIfItIsMeantForThisProcess() {
        for (String process : List.of(Long.toString(ProcessHandle.current().pid()), "0")) {
            try (UnitNotifier unit = open(Map.of(
                            "NOTIFY_SOCKET", address, "WATCHDOG_USEC", "4000000", "WATCHDOG_PID", process))
                    .orElseThrow()) {
                received.clear();
                unit.start(() -> "Standby");
                if (process.equals("0")) {
                    time.awaitTimer(Duration.ofMinutes(1));
                } else {
                    tick();
                }
                unit.stopping();

                await().until(() -> received.contains("STOPPING=1"));
                assertThat(received).filteredOn("WATCHDOG=1"::equals).hasSize(process.equals("0") ? 0 : 2);
            }
            await().until(() -> time.timers().isEmpty());
        }
    }

    @Test
    void onlyTheStatusOfTheProgramReachesSystemd() throws IOException {
        try (UnitNotifier unit = open(Map.of("NOTIFY_SOCKET", address)).orElseThrow()) {
            unit.start(() -> "Primary");
            awaitLastMessage("READY=1"); // It follows the first status, whichever that is.
            Registration watch = unit.programWatchdog().watch(new Epoch(1), () -> {}, hangs::add);
            String ofProgram = Objects.requireNonNull(unit.programEnvironment().get("NOTIFY_SOCKET"));

            socket.send(ofProgram, "MAINPID=7\nSTOPPING=1\nSTATUS=3 clients\nWATCHDOG=trigger");
            await().until(() -> !hangs.isEmpty());
            awaitLastMessage("STATUS=Primary: 3 clients");
            watch.close();

            awaitLastMessage("STATUS=Primary");
            assertThat(received).noneMatch(text -> text.contains("MAINPID") || text.contains("STOPPING"));
        }
    }

    @Test
    void afterAChangeTheNextOnesWaitForASecond() {
        AtomicReference<String> role = new AtomicReference<>("first");
        try (UnitNotifier unit = open(Map.of("NOTIFY_SOCKET", address)).orElseThrow()) {
            unit.start(() -> Objects.requireNonNull(role.get()));
            time.awaitTimer(Duration.ofMinutes(1));
            for (String next : List.of("second", "skipped", "last")) {
                role.set(next);
                unit.refresh();
                time.awaitTimer(SECOND);
            }

            awaitLastMessage("STATUS=last");

            assertThat(received).containsExactly("STATUS=first", "READY=1", "STATUS=second", "STATUS=last");
        }
    }

    @Test
    void theWatchdogOfTheProgramBeginsWithItsFirstSignOfLife() {
        ProgramNotifications program = new ProgramNotifications(Optional.of(Duration.ofSeconds(30)), () -> {}, time);
        Registration watch = program.watch(new Epoch(1), () -> {}, hangs::add);
        try (watch) {
            time.advance(Duration.ofHours(1));
            program.checkWatchdog();
            program.receive("WATCHDOG=1");
            time.advance(Duration.ofSeconds(30));
            program.checkWatchdog();
            assertThat(hangs).isEmpty();

            time.advance(SECOND);
            program.checkWatchdog();
            assertThat(hangs).containsExactly("the program has not notified its watchdog for 30s");
        }
    }

    @Test
    void aSocketThatCannotBeReachedIsReportedOnce() {
        assertThat(open(Map.of())).isEmpty();
        try (UnitNotifier unit =
                open(Map.of("NOTIFY_SOCKET", address + "-missing")).orElseThrow()) {
            unit.start(() -> "Standby");
            tick();

            assertThat(alerts).singleElement().asString().contains(address + "-missing", "Type=exec");
        }
    }

    private Optional<UnitNotifier> open(Map<String, String> variables) {
        return UnitNotifier.open(name -> variables.getOrDefault(name, ""), alerts::add, time);
    }

    private void awaitLastMessage(String text) {
        await().until(() -> {
            time.advance(Duration.ofMillis(500));
            return received.stream().reduce((earlier, later) -> later).equals(Optional.of(text));
        });
    }

    /** Lets the notifier report once more. */
    private void tick() {
        time.awaitTimer(SECOND);
        time.advance(SECOND);
        time.awaitTimer(SECOND);
    }
}
