package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the Ansible collection reads of {@code install}. Its own tests read these samples. If one must change, the collection must
 * still understand the hosts of the previous release.
 */
final class PlaybookSamplesTest {

    private static final Path SAMPLES = Path.of("../deploy/ansible/tests/samples");

    private final Path root;
    private final FakeHost host;

    PlaybookSamplesTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.host = new FakeHost(root).addService("nginx.service");
    }

    @Test
    void theSettingsNameThePoolTheInstanceAndTheMembers() {
        ManagedService group = host.service("--floating-ip=192.0.2.10/24", "--unit=nginx", "--compose=/srv/my shop");
        List<String> options = Stream.concat(group.options().stream(), Stream.of("--on-primary=echo --unit=other"))
                .toList();

        assertThat(SAMPLES.resolve("group.env"))
                .hasContent(new UnitSettings()
                        .set(UnitSettings.POOL, "orders/shop")
                        .set(UnitSettings.INSTANCE, "web-1")
                        .setWords("RUN_OPTIONS", options)
                        .text());
    }

    @Test
    void theLastStepShowsWhetherTheWorkIsInterrupted() throws IOException {
        assertThat(SAMPLES.resolve("first.step")).hasContent(lastStepOfInstalling("token"));
        assertThat(SAMPLES.resolve("service.env"))
                .hasSameTextualContentAs(root.resolve("etc/coordinator/service/nginx.env"));

        host.set("coordctl-service@nginx.service", "LoadState=loaded", "ActiveState=active", "UnitFileState=enabled");
        assertThat(SAMPLES.resolve("reloaded.step")).hasContent(lastStepOfInstalling("token"));
        assertThat(SAMPLES.resolve("changed.step")).hasContent(lastStepOfInstalling("another token"));
    }

    private String lastStepOfInstalling(String connection) throws IOException {
        ManagedService service = host.service("--unit=nginx").inPool("orders/nginx");
        Installation wanted = InstallPlannerTest.installation(InstallPlannerTest.inspected(service), connection);
        List<HostStep> steps = new InstallPlanner(root, host)
                .install(wanted, InstallPlannerTest.SHIPPED)
                .steps();
        for (HostStep step : steps) {
            step.action().run();
        }
        return steps.get(steps.size() - 1).description();
    }
}
