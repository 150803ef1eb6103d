package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DefaultEndpointTest {

    @TempDir
    Path root;

    @Test
    void aUnitMustNameItsCluster() {
        assertThatThrownBy(() -> DefaultEndpoint.requireIntended(true, root))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("COORDCTL_ENDPOINTS=localhost:7400");
    }

    @Test
    void theTrialNodeOfThePackageMustBeNamed() throws IOException {
        installPackage("trial");
        startNode();

        assertThatThrownBy(() -> DefaultEndpoint.requireIntended(false, root)).hasMessageContaining("trial node");
    }

    @Test
    void aDevelopmentNodeBesideThePackageNeedsNoName() throws IOException {
        installPackage("trial");

        assertThatCode(() -> DefaultEndpoint.requireIntended(false, root)).doesNotThrowAnyException();
    }

    @Test
    void aNodeWithItsOwnConfigurationNeedsNoName() throws IOException {
        installPackage("three nodes");
        startNode();

        assertThatCode(() -> DefaultEndpoint.requireIntended(false, root)).doesNotThrowAnyException();
    }

    private void installPackage(String configuration) throws IOException {
        Files.writeString(folder("usr/share/coordinator").resolve("single-node.yaml"), "trial");
        Files.writeString(folder("etc/coordinator").resolve("coordinator.yaml"), configuration);
    }

    private void startNode() throws IOException {
        Files.createSymbolicLink(
                folder("run/systemd/units").resolve("invocation:coordinator-server.service"), Path.of("id"));
    }

    private Path folder(String name) throws IOException {
        return Files.createDirectories(root.resolve(name));
    }
}
