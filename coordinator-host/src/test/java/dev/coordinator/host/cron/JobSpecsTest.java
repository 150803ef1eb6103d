package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.host.guard.Daemons;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.TestGuards;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ShellSetting;
import dev.coordinator.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The variables of a job, and of the programs that start it. */
@FullTier("starts shells")
final class JobSpecsTest {

    @TempDir
    private Path folder;

    private final List<String> lines = new CopyOnWriteArrayList<>();

    private static final String LAST_LINE = "end of output";

    private static final String VARIABLES = """
            LD_LIBRARY_PATH=/opt/lib
            BASH_ENV=/opt/profile
            PATH=/opt/bin
            HOME=/
            SECRET=(a=b) $c 'd'
            EMPTY=
            """;

    @Test
    void theVariablesOfTheCrontabDoNotApplyToTheProgramsThatRunAsRoot() {
        ProcessSpec job = job(VARIABLES + "@daily www true", true);

        assertThat(job.login().orElseThrow().variables()).containsKeys("LD_LIBRARY_PATH", "BASH_ENV", "PATH", "SECRET");
        assertThat(job.login().orElseThrow().otherUser()).isPresent();
        assertThat(job.detachment().orElseThrow().inheritsVariables()).isFalse();
        assertThat(job.command()).containsExactly("/bin/sh", "-c", "true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobGetsTheVariablesOfTheCrontab(boolean usesStandIn) throws Exception {
        String more = "SHELL=/bin/bash\nUID=4711\napp.mode=night\nCOORDINATOR_EPOCH=1\n";

        assertThat(outputOf(
                        job(VARIABLES + more + "@daily /usr/bin/env; echo " + LAST_LINE, false), Map.of(), usesStandIn))
                .containsAll(VARIABLES.lines().toList())
                .contains("UID=4711", "app.mode=night")
                .noneMatch(line -> line.startsWith("COORD") || line.startsWith("PRIMARY_GUARD"));
    }

    @Test
    void homeAndLognameDefaultToThoseOfTheAccount() throws Exception {
        assertThat(outputOf(job("@daily env; echo " + LAST_LINE, false), Map.of(), false))
                .anyMatch(line -> line.startsWith("HOME=/"))
                .anyMatch(line -> line.startsWith("LOGNAME="));
    }

    /** The job's "shell" prints its environment. A real one would change it. */
    @ParameterizedTest
    @EnumSource
    void theJobInheritsSettingsForShellsUnlessTheCrontabReplacesThem(ShellSetting setting) throws Exception {
        Path shell = Files.writeString(
                folder.resolve("a=b"), "#!/bin/sh\n/usr/bin/tr '\\n\\0' ' \\n' </proc/$$/environ\necho " + LAST_LINE);
        assertThat(shell.toFile().setExecutable(true)).isTrue();
        Map<String, String> expected = new TreeMap<>(setting.variables(folder));
        expected.putAll(Map.of("TMOUT", "9", "IFS", ":", "PWD", "/", "SHELL", shell.toString()));

        ProcessSpec job = job("HOME=/\nTMOUT=9\nIFS=:\nSHELL=" + shell + "\n@daily true", false);

        for (boolean usesStandIn : List.of(false, true)) {
            List<String> printed = outputOf(job, setting.variables(folder), usesStandIn);

            expected.forEach((name, value) ->
                    assertThat(printed).contains((name + "=" + value.replace('\n', ' ')).stripTrailing()));
        }
    }

    private List<String> outputOf(ProcessSpec job, Map<String, String> inherited, boolean usesStandIn)
            throws Exception {
        lines.clear();
        assertThat(TestGuards.runJob(job, inherited, usesStandIn, folder))
                .as("%s", lines)
                .isZero();
        await("the end of the output").until(() -> lines.contains(LAST_LINE));
        return List.copyOf(lines);
    }

    private ProcessSpec job(String text, boolean hasUserColumn) {
        JobSpecs specs = new JobSpecs(
                "",
                user -> new Account(user, "33", "33", "/var/www", true),
                (name, line) -> lines.add(line),
                new JobSpecs.RunOptions(
                        new JobOptions(),
                        Daemons.UNDECLARED,
                        Optional.empty(),
                        0,
                        false,
                        new SystemVariables(Path.of("/nonexistent"), name -> false)),
                Time.system());
        Crontab crontab = CrontabParser.parse(text, new Dialect(false, hasUserColumn, ZoneOffset.UTC));
        return specs.of(crontab, Path.of("crontab"))
                .specs()
                .values()
                .iterator()
                .next()
                .process();
    }
}
