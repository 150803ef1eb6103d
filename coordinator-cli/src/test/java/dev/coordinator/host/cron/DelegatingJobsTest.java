package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.cli.CliRunner.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DelegatingJobsTest {

    @Test
    void aCheckRefusesEachJobThatStartsAContainerUntilItIsDeclared(@TempDir Path folder) throws IOException {
        String file = Files.writeString(folder.resolve("jobs"), """
                # name: dump
                @daily /missing/docker exec db stand-in | /missing/ssh backup stand-in
                # name: report
                @daily cd /missing && sudo /missing/docker run report
                """).toString();

        Result refused = new CliRunner().run("cron", "--check", file);
        Result declared = new CliRunner().run("cron", "--check", "--accept=delegated-work=report", file);

        assertThat(refused.status()).isEqualTo(2);
        assertThat(refused.err()).contains("--accept delegated-work=report").doesNotContain("dump");
        assertThat(declared.status()).isZero();
    }
}
