package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.Risk;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.TiedUnits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupWarningsTest {

    private final FakeHost host;

    GroupWarningsTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root).addService("web.service").addAddress("eth0", "10.0.0.11/24", "forever");
    }

    @ParameterizedTest
    @CsvSource({
        "UnitFileState=disabled, sudo systemctl enable --now tunnel.service",
        "UnitFileState=static, sudo systemctl add-wants multi-user.target tunnel.service",
        "WantedBy=multi-user.target, nothing"
    })
    void aDependencyComesWithTheCommandThatStartsItOnStandbys(String property, String end) throws IOException {
        host.set("web.service", "Wants=tunnel.service").addService("tunnel.service", property);

        assertThat(GroupWarnings.aboutBoot(
                                TiedUnits.of(host.service("--unit=web").inspect(), host)
                                        .get(0))
                        .orElse("nothing"))
                .endsWith(end);
    }

    @ParameterizedTest
    @CsvSource({
        "ActiveState=active, '', 1",
        "UnitFileState=enabled, '', 1",
        "UnitFileState=disabled, '', 0",
        "ActiveState=active, worker.service, 0"
    })
    void aUnitOfThePrimaryIsARiskIfItWouldRunHereWithoutAGate(String state, String gated, int risks)
            throws IOException {
        host.addService("worker.service", state);

        assertThat(OmittedMembers.risks(
                        List.of("10.0.0.100", "web.service", "worker.service"), List.of("web.service", gated), host))
                .hasSize(risks)
                .allMatch(risk -> risk.name().equals("outside-lease=worker.service"));
    }

    @ParameterizedTest
    @CsvSource({"the project /srv/shop, /srv/shop", "the container db, db"})
    void aContainerOfThePrimaryIsARiskWhileItRunsHere(String member, String name) throws IOException {
        assertThat(OmittedMembers.risks(List.of(member), List.of(), host)).isEmpty();

        host.respond("ps --quiet", command -> command.toString().contains(name) ? "0a1b\n" : "");

        assertThat(OmittedMembers.risks(List.of(member), List.of(), host))
                .map(Risk::name)
                .containsExactly("outside-lease=" + name);
    }

    @ParameterizedTest
    @CsvSource({"--floating-ip=10.0.0.100, 0", "--floating-ip=10.0.0.100 --unit=web, 1"})
    void aHealthCommandIsRightForAddressesAlone(String members, int warnings) {
        assertThat(GroupWarnings.aboutOptions(host.service(members.split(" ")), "--health-command"::equals))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"--unit=web, 5s, false", "--unit=web, 1h, true", "--floating-ip=10.0.0.100, 1h, false"})
    void onlyALongTimeToStopIsWorthAWarning(String member, String limit, boolean warns) throws IOException {
        host.set("web.service", "TimeoutStopUSec=" + limit);
        MemberPlan plan = host.service(member).inspect().members().get(0);

        assertThat(GroupWarnings.aboutStopTime(plan, LeaseSettings.ofNewPool(Optional.of(Duration.ofSeconds(5))))
                        .isPresent())
                .isEqualTo(warns);
    }
}
