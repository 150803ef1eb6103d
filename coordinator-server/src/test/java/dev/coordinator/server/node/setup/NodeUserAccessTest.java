package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NodeUserAccessTest {

    private final StringWriter warnings = new StringWriter();

    @Test
    void eachFileThatTheUserCannotUseIsNamed() {
        assertThatThrownBy(() -> check((option, path) -> !option.equals("-w") && !path.endsWith("secret")))
                .hasMessageContaining("can't read /var/tmp/secret, or write /.");
    }

    @Test
    void aProbeThatDoesNotWorkOnlyWarns() throws IOException {
        check((option, path) -> false);

        assertThat(warnings.toString()).contains("unknown");
    }

    @Test
    void aFileThatTheUnitHidesIsAWarning() throws IOException {
        check((option, path) -> true);

        assertThat(warnings.toString()).contains("/var/tmp/secret").doesNotContain("/etc/key");
    }

    private void check(NodeUserAccess.AccessProbe probe) throws IOException {
        new NodeUserAccess("coordinator", probe, new PrintWriter(warnings))
                .requireFiles(
                        List.of(Path.of("/etc/key"), Path.of("/var/tmp/secret")),
                        Optional.of(Path.of("/no-such-folder/audit")));
    }
}
