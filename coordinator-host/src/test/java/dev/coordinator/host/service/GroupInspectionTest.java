package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The members of a group. {@code host-tests/suites/groups} runs them under the real systemd. */
final class GroupInspectionTest {

    private static final String IN_SLICE = "{image: shop, cgroup_parent: coordinator-my_shop.slice}";

    private final FakeHost host;
    private final String project;

    GroupInspectionTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root)
                .addService("web.service")
                .addService("worker.service")
                .addService("report.timer", "Triggers=report.service")
                .addService("report.service", "Type=oneshot", "TriggeredBy=report.timer")
                .addAddress("eth0", "10.0.0.11/24", "forever")
                .addAddress("eth1", "192.0.2.11/24", "3000sec")
                .addAddress("eth1", "2001:db8::11/64", "forever")
                .addContainer("docker")
                .answer("config", "services: {web: " + IN_SLICE + "}");
        Path folder = Files.createDirectory(root.resolve("my-shop"));
        Files.createFile(folder.resolve("compose.yaml"));
        this.project = "--compose=" + folder;
    }

    @Test
    void membersStartInTheGivenOrderAfterTheAddressAndStopInReverse() throws IOException {
        ServicePlan plan = host.service("--unit=web", project, "--unit=report.timer", "--floating-ip=192.0.2.10/24")
                .inspect();

        plan.start();

        assertThat(host.changes())
                .filteredOn(command -> command.startsWith("systemctl start"))
                .containsExactly(
                        "systemctl start -- coordinator-ip-192.0.2.10.service",
                        "systemctl start -- web.service",
                        "systemctl start -- coordinator-compose-my_shop.service",
                        "systemctl start --no-block -- report.timer");
        assertThat(plan.unitsToStop())
                .containsExactly(
                        "report.service",
                        "report.timer",
                        "coordinator-compose-my_shop.service",
                        "coordinator-my_shop.slice",
                        "web.service",
                        "coordinator-ip-192.0.2.10.service");
        assertThat(plan.unitsToStopBeforeSlice())
                .containsExactly("report.service", "report.timer", "coordinator-compose-my_shop.service");
        assertThat(plan.cgroups()).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({
        "--unit=web, web, web.service",
        "--container=my-web, my-web.container, coordinator-my_web.slice",
        "--container=web --floating-ip=192.0.2.10, web.container, coordinator-web.slice",
        "--unit=web --unit=worker, orders.shop, orders.shop",
    })
    void aSingleServiceAndAContainerKeepTheNamesOfTheirFiles(String options, String key, String gate) {
        ManagedService group = host.service(options.split(" "));

        assertThat(group.key()).isEqualTo(key);
        assertThat(group.gate().name()).isEqualTo(gate);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.10/24, 192.0.2.10/24@eth1",
        "10.0.0.10, 10.0.0.10/32@eth0",
        "2001:DB8:0::10/64, 2001:db8::10/64@eth1",
        "198.51.100.1/29@eth0, 198.51.100.1/29@eth0",
    })
    void anAddressGoesOnTheDeviceOfItsNetwork(String given, String stored) throws IOException {
        assertThat(inspected("--floating-ip=" + given).options()).containsExactly("--floating-ip=" + stored);
    }

    @ParameterizedTest
    @CsvSource({
        "--floating-ip=192.0.3.10/24, in no network of this host",
        "--floating-ip=192.0.2.11/24, the only address of this host",
        "--floating-ip=192.0.2.10/16, Use 192.0.2.10/24",
        "--floating-ip=192.0.2.10@eth9, no network device eth9",
        "--floating-ip=192.0.2.10/33, 1 to 32",
        "--floating-ip=192.0.2.0/24, for one host",
        "--floating-ip=192.0.2.255/24, for one host",
        "--floating-ip=::1, for one host",
        "--floating-ip=cafe, such as",
        "--floating-ip=192.0.2.10@../x, such as",
        "--floating-ip=192.0.2.10 --floating-ip=192.0.2.10/24, given twice",
        "--unit=web --unit=web.service, given twice",
        "--unit=report, --unit report.timer",
        "--compose=/, a folder below",
        "--compose=/srv/%i, a folder below",
        "--compose=/no/such/folder, is no folder with",
    })
    void badInputIsRefusedWithItsReason(String options, String message) {
        assertThatThrownBy(() -> inspected(options.split(" "))).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.255", "192.0.2.0", "192.0.2.255/16@eth1"})
    void theEdgesOfTheHostsNetworkAreRefusedWithAnyPrefix(String given) throws IOException {
        assertThatThrownBy(address(given)::requireUsableInNetwork)
                .hasMessageContaining("broadcast address of 192.0.2.11/24 on eth1");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.101/8@eth0, 1",
        "10.0.0.101/28@eth0, 1",
        "10.0.0.101/24@eth0, 0",
        "10.0.0.101, 0",
        "10.0.1.255/16@eth1, 0"
    })
    void anotherPrefixOnANamedDeviceIsAWarning(String given, int warnings) throws IOException {
        FloatingAddress address = address(given);
        address.requireUsableInNetwork();

        assertThat(address.warnings()).hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"forever, 1", "11sec, 1", "10sec, 0"})
    void anAddressThatOutlivesOursIsADoubt(String lifetime, int doubts) throws IOException {
        host.addAddress("eth1", "192.0.2.10/24", lifetime);

        assertThat(inspected("--floating-ip=192.0.2.10/24").doubts()).hasSize(doubts);
    }

    @ParameterizedTest
    @CsvSource({
        "ExecStartPre, no, 0, 'result exit-code, status 1 of ExecStartPre=/usr/sbin/nginx'",
        "ExecStart, no, 0, 'result exit-code, status 1 of ExecStart=/usr/sbin/nginx'",
        "ExecStartPre, yes, 7, 'result exit-code, status 7'",
        "ExecStartPre, yes, 0, result exit-code",
    })
    void aFailedUnitNamesTheCommandThatHasFailed(String setting, String isIgnored, int main, String detail)
            throws IOException {
        host.set(
                "web.service",
                "Result=exit-code",
                "ExecMainStatus=" + main,
                setting + "={ path=/usr/sbin/nginx ; argv[]=/usr/sbin/nginx -t ; ignore_errors=" + isIgnored
                        + " ; pid=9 ; code=exited ; status=1 }");

        assertThat(new UnitControl("web.service", host).state().detail()).isEqualTo(detail);
    }

    @Test
    void aContainerDoesNotWakeDockerButIsCheckedBeforeItsStart() throws IOException {
        host.addContainer("docker", ".Image=sha256:0123456789abcdef");
        ManagedService group = inspected("--container=web");
        host.set("docker.service", "ActiveState=inactive", "InactiveExitTimestampMonotonic=5")
                .addContainer("docker", ".HostConfig.CgroupParent=");

        ServicePlan plan = group.inspect();

        assertThat(group.doubts()).containsExactly("Docker is stopped");
        assertThat(group.members().get(0).images()).isEqualTo(Map.of("web", "0123456789ab"));
        assertThatThrownBy(plan::start).hasMessageContaining("outside its slice");
    }

    @Test
    void aContainerWithoutItsNetworkIsADoubt() throws IOException {
        host.addContainer("docker", "$name=shop");
        assertThat(inspected("--container=web").doubts()).isEmpty();

        host.prune("shop");

        assertThat(inspected("--container=web").doubts())
                .singleElement()
                .asString()
                .contains("lacks its network shop");
    }

    @Test
    void aContainerNamesTheOthersOfItsProject() throws IOException {
        host.answer("--quiet", "1\n2\n3\n")
                .answer("1", "/web\tcoordinator-web.slice\t/srv/shop\tshop\tweb\n")
                .answer("2", "/db\t\t/srv/shop\tshop\tdb\n")
                .answer("3", "/other\t\t\t\t\n");

        assertThat(inspected("--container=web").members().get(0).warnings())
                .singleElement()
                .asString()
                .contains("The container db", "--compose /srv/shop");
    }

    private FloatingAddress address(String given) throws IOException {
        return inspected("--floating-ip=" + given)
                .members(FloatingAddress.class)
                .get(0);
    }

    private ManagedService inspected(String... options) throws IOException {
        ManagedService group = host.service(options);
        assertThat(group.inspect().units()).isNotEmpty();
        return group;
    }
}
