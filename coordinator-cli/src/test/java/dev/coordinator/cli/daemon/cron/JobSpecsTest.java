package dev.coordinator.cli.daemon.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.daemon.cron.CrontabParser.Dialect;
import dev.coordinator.cli.daemon.run.SupervisedJob.JobSpec;
import dev.coordinator.cli.daemon.run.SystemTool;
import dev.coordinator.client.Member;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ShellSetting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The variables of a job, and of the programs that start it. */
@FullTier("starts shells")
final class JobSpecsTest {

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
        JobSpec job = job(VARIABLES + "@daily www true", true);

        assertThat(job.environment())
                .doesNotContainKeys("LD_LIBRARY_PATH", "BASH_ENV", "PATH", "SECRET")
                .containsEntry("HOME", "/var/www");
        assertThat(job.command()).startsWith(SystemTool.SETPRIV.path()).noneMatch(word -> word.contains("a=b"));
    }

    @Test
    void theJobGetsTheVariablesOfTheCrontab() throws Exception {
        String more = "SHELL=/bin/bash\nUID=4711\napp.mode=night\nCOORDINATOR_EPOCH=1\n";

        assertThat(outputOf(job(VARIABLES + more + "@daily /usr/bin/env", false)))
                .containsAll(VARIABLES.lines().toList())
                .contains("UID=4711", "app.mode=night")
                .noneMatch(line -> line.startsWith("COORD"));
    }

    @Test
    void homeAndLognameDefaultToThoseOfTheAccount() throws Exception {
        assertThat(outputOf(job("@daily env", false)))
                .anyMatch(line -> line.startsWith("HOME=/"))
                .anyMatch(line -> line.startsWith("LOGNAME="));
    }

    /** The job's "shell" prints its environment. A real one would change it. */
    @ParameterizedTest
    @EnumSource
    void theJobInheritsSettingsForShellsUnlessTheCrontabReplacesThem(ShellSetting setting, @TempDir Path folder)
            throws Exception {
        Path shell =
                Files.writeString(folder.resolve("a=b"), "#!/bin/sh\n/usr/bin/tr '\\n\\0' ' \\n' </proc/$$/environ\n");
        assertThat(shell.toFile().setExecutable(true)).isTrue();
        Map<String, String> expected = new TreeMap<>(setting.variables(folder));
        expected.putAll(Map.of("TMOUT", "9", "IFS", ":", "PWD", "/", "SHELL", shell.toString()));

        List<String> printed = outputOf(
                job("HOME=/\nTMOUT=9\nIFS=:\nSHELL=" + shell + "\n@daily true", false), setting.variables(folder));

        expected.forEach((name, value) -> assertThat(printed).contains(name + "=" + value.replace('\n', ' ')));
    }

    private static List<String> outputOf(JobSpec job) throws Exception {
        return outputOf(job, Map.of());
    }

    private static List<String> outputOf(JobSpec job, Map<String, String> inherited) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(job.command()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().putAll(inherited);
        builder.environment().putAll(job.environment());
        Process process = builder.start();
        List<String> lines = process.inputReader().lines().toList();
        assertThat(process.waitFor()).as("%s", lines).isZero();
        return lines;
    }

    private static JobSpec job(String text, boolean hasUserColumn) {
        JobSpecs specs = new JobSpecs(
                Member.of("cron/test", "a"),
                Duration.ofHours(1),
                false,
                user -> new Account(user, "33", "33", "/var/www", true),
                (name, line) -> {},
                new JobSpecs.RunOptions(Optional.empty(), 0, false));
        Crontab crontab = CrontabParser.parse(text, new Dialect(false, hasUserColumn, ZoneOffset.UTC));
        return specs.of(crontab, Path.of("crontab")).specs().values().iterator().next();
    }
}
