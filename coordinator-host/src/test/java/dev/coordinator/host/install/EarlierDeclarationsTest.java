package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.Risk;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierDeclarationsTest {

    @Test
    void aDeclarationEndsWithItsRisk() {
        EarlierDeclarations earlier = new EarlierDeclarations(
                List.of("local-data=/a", "local-data=/b", "discarded-files=web", "short-runs=worker"));

        assertThat(earlier.stillNeededFor(List.of(new Risk("local-data=/b", "", ""), new Risk("local-data=/c", "", "")))
                        .and(List.of("timer=a.timer", "local-data=/b")))
                .containsExactly("local-data=/b", "short-runs=worker", "timer=a.timer");
    }

    @Test
    void anotherHookNeedsAnotherDeclaration(@TempDir Path root) throws IOException {
        FakeHost commands = new FakeHost(root);
        HostPlan host = new HostPlan(root, commands);
        List<ManagedService> group = List.of(commands.service("--unit=web"));
        Path folder = Files.createDirectories(root.resolve("etc/coordinator/service"));
        Files.writeString(folder.resolve("web.accepted"), "on-standby\ntimer=a.timer\n");
        Files.writeString(
                folder.resolve("web.env"),
                new UnitSettings()
                        .setWords("RUN_OPTIONS", List.of("--on-standby=logger a"))
                        .text());

        assertThat(EarlierDeclarations.of(group, Optional.of("logger a"), host).names())
                .containsExactly("on-standby", "timer=a.timer");
        assertThat(EarlierDeclarations.of(group, Optional.of("umount /a"), host).names())
                .containsExactly("timer=a.timer");
    }
}
