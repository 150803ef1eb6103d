package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.io.OperatingSystem;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Which commands run on which system. The stage {@code wine} tries the real commands. */
final class SystemRequirementsTest {

    @ParameterizedTest
    @CsvSource({
        "LINUX, run, executed",
        "OTHER_UNIX, run, needs Linux.",
        "OTHER_UNIX, agent, needs Linux.",
        "OTHER_UNIX, force-start, needs Linux.",
        "OTHER_UNIX, top, executed",
        "WINDOWS, top, web console",
        "OTHER_UNIX, setup, executed",
        "WINDOWS, install, needs Linux.",
        "WINDOWS, install --help, Usage:",
        "WINDOWS, cron, needs Linux.",
        "WINDOWS, cron --check, executed",
        "WINDOWS, setup, secret files",
        "WINDOWS, status, executed",
    })
    void aCommandRunsOrSaysWhatItNeeds(OperatingSystem system, String line, String expected) {
        String[] words = line.split(" ", -1);
        StringWriter output = new StringWriter();
        Runnable work = () -> output.write("executed");
        CommandSpec command = CommandSpec.wrapWithoutInspection(work)
                .mixinStandardHelpOptions(true)
                .addOption(OptionSpec.builder("--check").build());

        new CommandLine(CommandSpec.create().addSubcommand(words[0], command))
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .setExecutionStrategy(new SystemRequirements(system))
                .execute(words);

        assertThat(output.toString()).contains(expected);
        assertThat(output.toString().contains("executed")).isEqualTo(expected.equals("executed"));
    }
}
