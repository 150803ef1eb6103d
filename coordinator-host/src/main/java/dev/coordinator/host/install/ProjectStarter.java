package dev.coordinator.host.install;

import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.TiedUnits;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A unit of the operator that runs Compose for a project, or the timer of such a unit.
 *
 * @param choosesFiles whether it is seen to start containers from files of its own choice, and so without the override file
 */
record ProjectStarter(String unit, boolean choosesFiles) {

    private static final Pattern STARTS = Pattern.compile("\\s(up|start|restart|run|create)\\b");
    private static final Pattern CHOOSES_FILES = Pattern.compile(
            "(\\bCOMPOSE_FILE=.*|compose(\\s-\\S+(\\s[^-]\\S*)?)*\\s(-f|--file)[\\s=][^;&]*)" + STARTS.pattern());
    private static final Pattern ONLY_READS = Pattern.compile("compose\\s(.*\\s)?(logs|ps|events|stats|top)\\b");

    /** Those that are enabled, active, or have a timer. */
    static List<ProjectStarter> of(ComposeProject project, HostPlan host, HostCommands commands) throws IOException {
        Pattern folder = Pattern.compile(
                "(?<![\\w/.])" + Pattern.quote(project.folder().toString()) + "(/|/[^/\\s]+\\.ya?ml)?(?![\\w/.-])");
        List<String> files = new ArrayList<>(host.list(GatedUnit.FOLDER, "*[!@].service"));
        for (String links : host.list(GatedUnit.FOLDER, "*.{wants,requires}")) {
            files.addAll(host.list(links, "*[!@].service"));
        }
        Map<String, ProjectStarter> starters = new TreeMap<>();
        for (String file : files) {
            String name = file.substring(file.lastIndexOf('/') + 1);
            if (!TiedUnits.OF_APPLICATION.matcher(name).matches()
                    || !host.read(file).orElse("").contains("compose")) {
                continue;
            }
            UnitProperties unit =
                    UnitProperties.of(commands, name, "WorkingDirectory,ExecStart,Environment,ActiveState,TriggeredBy");
            String start = unit.get("ExecStart");
            if (!folder.matcher(unit.get("WorkingDirectory") + " " + start).find()
                    || (ONLY_READS.matcher(start).find()
                            && !STARTS.matcher(start).find())) {
                continue;
            }
            List<String> toDisable = new ArrayList<>(unit.words("TriggeredBy"));
            if (!file.equals(GatedUnit.FOLDER + name) || unit.is("ActiveState", "active", "activating")) {
                toDisable.add(name);
            }
            boolean choosesFiles =
                    CHOOSES_FILES.matcher(unit.get("Environment") + " " + start).find();
            toDisable.forEach(each -> starters.put(each, new ProjectStarter(each, choosesFiles)));
        }
        return List.copyOf(starters.values());
    }

    /** A stop of the service would run its {@code down} on the primary. */
    String remedy() {
        return "sudo systemctl disable " + (unit.endsWith(".service") ? "" : "--now ") + unit;
    }
}
