package dev.coordinator.host.install;

import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.service.ManagedService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The command line of {@code install}.
 *
 * @param connection content of the connection file
 * @param application the caller of that file
 * @param accepted the values of {@code --accept}
 * @param others the arguments for the command that the unit runs
 * @param variables the environment, with an empty text for what isn't set
 */
record InstallRequest(
        Path file,
        String connection,
        String application,
        Optional<ManagedService> service,
        WorkOptions work,
        ProjectOptions project,
        Optional<String> pool,
        Optional<String> user,
        List<String> accepted,
        List<String> others,
        UnaryOperator<String> variables) {

    /** Whether the option is among the other arguments. */
    boolean has(String option) {
        return others.stream().anyMatch(word -> nameOf(word).equals(option));
    }

    /**
     * Returns the request that installs a group again, with the crontab of this one. What this one doesn't name stays as it is.
     *
     * @param settings those of the group's unit
     */
    InstallRequest addedTo(ManagedService group, String settings) {
        List<String> options = new ArrayList<>(UnitSettings.wordsOf(settings, UnitKind.SERVICE.optionsVariable()));
        String id = UnitSettings.valueOf(settings, UnitSettings.INSTANCE);
        if (!id.isEmpty()) {
            options.add("--id=" + id);
        }
        Optional<String> jobUser = user.or(() -> UnitSettings.optionIn(options, InstalledGroups.USER_OPTION));
        options.removeIf(word -> has(nameOf(word))
                || ServiceOptions.NAMES.contains(nameOf(word))
                || word.startsWith(InstalledGroups.CRONTAB_OPTION)
                || word.startsWith(InstalledGroups.USER_OPTION));
        options.addAll(others);
        return new InstallRequest(
                file,
                connection,
                application,
                Optional.of(group),
                work,
                ProjectOptions.asInstalled(),
                Optional.of(group.pool()),
                jobUser,
                accepted,
                options,
                name -> UnitSettings.valueOf(settings, name));
    }

    private static String nameOf(String word) {
        return word.split("=", 2)[0];
    }
}
