package dev.coordinator.host.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.service.HostCommands;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Units whose program or main process has notified systemd with release 1.2.0 still get these notifications. */
class SurroundingUnitTest {

    private static final long COORDCTL = 42;
    private static final String SYSTEM_UNIT = "0::/system.slice/web.service\n";

    @TempDir
    private Path folder;

    private final Map<String, String> variables = new HashMap<>(Map.of("NOTIFY_SOCKET", "/run/systemd/notify"));
    private final List<String> asked = new ArrayList<>();

    /** Empty: systemctl fails. */
    private Optional<String> shown = Optional.empty();

    @ParameterizedTest
    @CsvSource({
        // Type, NotifyAccess, main process, TimeoutStartSec, another process notifies
        "notify,        main, 42, 1min 30s, false",
        "notify,        main, 42, infinity, false",
        "notify,        all,  42, 1min 30s, false",
        "notify-reload, all,  42, 1min 30s, false",
        "notify,        all,  42, infinity, true",
        "exec,          main, 42, 1min 30s, false",
        "exec,          all,  42, 1min 30s, true",
        "notify,        all,   7, 1min 30s, true",
        "notify,        main,  7, 1min 30s, true",
        "exec,          none,  7, infinity, false",
    })
    void coordctlNotifiesAsTheMainProcessUnlessTheUnitListensToTheProgram(
            String type, String access, long mainProcess, String startLimit, boolean expected) throws IOException {
        shown = Optional.of("Type=%s\nNotifyAccess=%s\nMainPID=%d\nTimeoutStartUSec=%s\n"
                .formatted(type, access, mainProcess, startLimit));

        assertThat(isNotifiedByAnotherProcess(SYSTEM_UNIT)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "42, false", "7, true"})
    void withoutAResponseOfSystemdItsVariableNamesTheMainProcess(String started, boolean expected) throws IOException {
        variables.put("SYSTEMD_EXEC_PID", started);

        assertThat(isNotifiedByAnotherProcess(SYSTEM_UNIT)).isEqualTo(expected);
        assertThat(isNotifiedByAnotherProcess("0::/\n")).isEqualTo(expected);
    }

    @Test
    void theCgroupSaysWhichSystemdIsAskedAboutWhichUnit() throws IOException {
        variables.put("XDG_RUNTIME_DIR", "/run/user/1000");

        isNotifiedByAnotherProcess("0::/system.slice/system-web.slice/web@a.service/payload\n");
        isNotifiedByAnotherProcess("3:cpu:/\n1:name=systemd:/system.slice/old.service\n0::/\n");
        isNotifiedByAnotherProcess("9:name=systemd:/\n0::/system.slice/nested.service\n");
        isNotifiedByAnotherProcess("0::/user.slice/user-1000.slice/user@1000.service/app.slice/own.service\n");

        String properties = "--property=Type,NotifyAccess,MainPID,TimeoutStartUSec,TimeoutStopUSec -- ";
        assertThat(asked)
                .containsExactly(
                        "systemctl show " + properties + "web@a.service",
                        "systemctl show " + properties + "old.service",
                        "systemctl show " + properties + "nested.service",
                        "env XDG_RUNTIME_DIR=/run/user/1000 systemctl --user show " + properties + "own.service");
    }

    @Test
    void withoutASocketSystemdIsNotAsked() throws IOException {
        variables.clear();

        assertThat(isNotifiedByAnotherProcess(SYSTEM_UNIT)).isFalse();
        assertThat(asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10min 30s, 42, 600", "infinity, 42, 600", "2min, 42, 90", "30s, 42, 0", "20s, 42, 0", "20s, 7, 600"})
    void theMainProcessLeavesTheTimeToStopAJobAfterItsWait(String limit, long mainProcess, int seconds)
            throws IOException {
        shown = Optional.of("TimeoutStopUSec=" + limit + "\nMainPID=" + mainProcess);

        assertThat(unitIn(SYSTEM_UNIT).limitWaitAtStop(Duration.ofMinutes(10), Duration.ofSeconds(20)))
                .hasSeconds(seconds);
    }

    private boolean isNotifiedByAnotherProcess(String cgroups) throws IOException {
        return unitIn(cgroups).isNotifiedByAnotherProcess();
    }

    private SurroundingUnit unitIn(String cgroups) throws IOException {
        HostCommands systemd = new HostCommands() {
            @Override
            public Time time() {
                return new ManualTime();
            }

            @Override
            public Optional<String> find(String program) {
                return Optional.of(program);
            }

            @Override
            public String run(Duration limit, List<String> command) throws IOException {
                asked.add(String.join(" ", command));
                return shown.orElseThrow(() -> new CommandFailedException("Failed to connect to bus"));
            }
        };
        Path file = Files.writeString(folder.resolve("cgroup"), cgroups);
        return new SurroundingUnit(name -> variables.getOrDefault(name, ""), systemd, file, COORDCTL);
    }
}
