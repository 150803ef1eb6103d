package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.WorkKind;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SharedPoolTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            CRONTAB, GROUP,       live,      a group
            CRONTAB, GROUP,       installed, a group
            CRONTAB, UNSPECIFIED, live,      an application
            SERVICE, CRONTAB,     live,      a crontab
            SERVICE, PROGRAM,     live,      a program
            PROGRAM, CRONTAB,     installed, a crontab
            """)
    void anotherKindOfWorkIsRefused(UnitKind wanted, String kind, String state, String work) {
        assertThatThrownBy(() -> require(wanted, kind, state)).hasMessageContaining("h2 has " + work + " in it");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            CRONTAB, CRONTAB,     live installed
            SERVICE, GROUP,       live installed
            PROGRAM, PROGRAM,     live installed
            PROGRAM, UNSPECIFIED, live
            SERVICE, CRONTAB,     uninstalled-long-ago
            SERVICE, UNSPECIFIED, live old-node
            """)
    void theSameKindAndWhatIsGoneOrUnknownAreNot(UnitKind wanted, String kind, String state) {
        assertThatCode(() -> require(wanted, kind, state)).doesNotThrowAnyException();
    }

    private static void require(UnitKind wanted, String kind, String state) {
        List<String> facts = List.of(state.split(" "));
        Instance.Builder other =
                Instance.newBuilder().setInstanceId("h2").setElectable(true).setLive(facts.contains("live"));
        if (facts.contains("old-node")) {
            other.putLabels("host", "h2");
        } else {
            other.getWorkBuilder()
                    .getHostBuilder()
                    .setKind(WorkKind.valueOf("WORK_KIND_" + kind))
                    .setInstalled(facts.contains("installed"));
        }
        SharedPool.requireOneKind(wanted, "orders/shop", List.of(other.build()));
    }
}
