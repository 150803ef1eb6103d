package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.Risk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code install} refuses until it is declared. */
final class GroupRisksTest {

    private final FakeHost host;

    GroupRisksTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root).addService("web.service").addAddress("eth0", "10.0.0.11/24", "forever");
    }

    @Test
    void aServiceBehindAFreeAddressHasNone() throws IOException {
        assertThat(risksOf("--floating-ip=10.0.0.100/24", "--unit=web")).isEmpty();
    }

    @Test
    void aTiedUnitIsOneUntilItIsAMember() throws IOException {
        host.set("web.service", "RequiredBy=worker.service").addService("worker.service");

        assertThat(risksOf("--unit=web")).map(Risk::name).containsExactly("outside-lease=worker.service");
        assertThat(risksOf("--unit=web", "--unit=worker")).isEmpty();
    }

    @Test
    void anAddressThatSomethingElseHasAddedIsOne() throws IOException {
        host.addAddress("eth0", "10.0.0.100/24", "forever");

        assertThat(risksOf("--floating-ip=10.0.0.100/24")).map(Risk::name).containsExactly("address-in-use=10.0.0.100");
    }

    @ParameterizedTest
    @CsvSource({"true, ext4, 1", "false, ext4, 0", "true, nfs4, 0", "true, fuse.mergerfs, 1", "true, fuse.glusterfs, 0"
    })
    void aWritableFolderOfAContainerIsOneUnlessItIsShared(boolean isWritable, String type, int risks)
            throws IOException {
        host.addContainer("docker")
                .respond("findmnt", command -> type)
                .respond(
                        "container inspect -- ",
                        command -> "[{Mounts: [{Type: bind, Source: '/srv/x', Destination: '/x', RW: " + isWritable
                                + "}]}]");

        assertThat(risksOf("--container=web"))
                .hasSize(risks)
                .allMatch(risk -> risk.name().equals("local-data=/srv/x"));
    }

    @ParameterizedTest
    @CsvSource({"/run/podman/podman.sock, 1", "/var/run/docker.sock, 1", "/run/postgresql, 0"})
    void theSocketOfAnEngineIsOne(String source, int risks) throws IOException {
        host.addContainer("podman")
                .respond(
                        "container inspect -- ",
                        command -> "[{Mounts: [{Type: bind, Source: '" + source + "', Destination: '/x', RW: true}]}]");

        assertThat(risksOf("--container=web"))
                .hasSize(risks)
                .allMatch(risk -> risk.name().equals("docker-socket=web"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', False, /srv/shop, 1",
        "coordinator-db.slice, False, /srv/shop, 0",
        "'', True, /srv/shop, 0",
        "'', False, /opt/shop, 0"
    })
    void anotherContainerOfItsProjectIsOneUnlessItHasAGate(String slice, String isOneOff, String folder, int risks)
            throws IOException {
        String container = """
   {Name: '/%s', HostConfig: {CgroupParent: '%s'}, Config: {Labels: {com.docker.compose.project: shop,
    com.docker.compose.oneoff: '%s', com.docker.compose.project.working_dir: '%s'}}}""";
        String web = container.formatted("web", "coordinator-web.slice", "False", "/srv/shop");
        host.addContainer("docker")
                .answer("--filter=label=com.docker.compose.project=shop", "1\n2\n")
                .respond("container inspect -- web", command -> "[" + web + "]")
                .respond(
                        "container inspect -- 1 2",
                        command -> "[" + web + "," + container.formatted("db", slice, isOneOff, folder) + "]");

        assertThat(risksOf("--container=web"))
                .hasSize(risks)
                .allMatch(risk -> risk.name().equals("outside-lease=db"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TimersCalendar={ OnCalendar=*-*-* 03:00:00 ; next_elapse=n/a }               | 0 3 * * *
            TimersCalendar={ OnCalendar=Mon..Fri *-*-* 08..18:00/15:00 ; next_elapse=n/a } | 0-59/15 8-18 * * Mon-Fri
            TimersCalendar={ OnCalendar=*-01,07-01 00:30:00 ; next_elapse=n/a }          | 30 0 1 1,7 *
            TimersCalendar={ OnCalendar=Sun *-*-01..07 00:00:00 ; next_elapse=n/a }      | MINUTE HOUR DAY MONTH WEEKDAY
            TimersCalendar={ OnCalendar=*-*-* 03:00:00 UTC ; next_elapse=n/a }           | MINUTE HOUR DAY MONTH WEEKDAY
            TimersMonotonic={ OnUnitActiveUSec=5min ; next_elapse=0 }                    | */5 * * * *
            TimersMonotonic={ OnUnitActiveUSec=7min ; next_elapse=0 }                    | MINUTE HOUR DAY MONTH WEEKDAY
            """)
    void aTimerIsOneAndComesWithItsLineForACrontab(String property, String schedule) throws IOException {
        host.set("web.timer", "Id=web.timer", "LoadState=loaded", "Triggers=web.service", property)
                .respond(
                        "systemctl cat",
                        command -> "[Service]\nExecStart=/old\nExecStart=\nExecStart=-/bin/report 'a b' +%%F\n");

        assertThat(risksOf("--unit=web.timer"))
                .singleElement()
                .extracting(Risk::describe)
                .asString()
                .contains("--crontab", "[" + schedule + " /bin/report 'a b' +\\%F]")
                .endsWith("--accept timer=web.timer");
    }

    private List<Risk> risksOf(String... members) throws IOException {
        ManagedService group = host.service(members);
        return group.risks(group.inspect());
    }
}
