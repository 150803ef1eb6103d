package dev.coordinator.host.service;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Summary of all that the inspection of a group without containers depends on. It needs no process. While it stays the same, so does
 * the result of the inspection.
 */
public record SetupStamp(List<String> parts) {

    /** systemd replaces its generated units in this folder at each reload. */
    private static final String RELOADS = "run/systemd";

    /** systemd reads the files of a unit that doesn't run whenever it is asked, also without a reload. */
    private static final List<String> UNIT_FOLDERS = List.of(
            "etc/systemd/system",
            "etc/systemd/system.control",
            "run/systemd/system",
            "run/systemd/system.control",
            "run/systemd/transient",
            "usr/local/lib/systemd/system",
            "usr/lib/systemd/system",
            "lib/systemd/system");

    /** It may hang on a network file system. */
    public static SetupStamp of(ManagedService group, ServicePlan plan) {
        List<String> parts = new ArrayList<>();
        parts.add(versionOf(group.path("/" + RELOADS).toFile()));
        parts.add("responds: " + SystemdPing.isAnswered(group.path(SystemdPing.SOCKET)));
        List<String> beginnings = Stream.concat(plan.units().stream().map(GatedUnit::name), plan.sockets().stream())
                .flatMap(SetupStamp::beginningsOfFileNames)
                .toList();
        for (String folder : UNIT_FOLDERS) {
            addVersions(group.path("/" + folder), beginnings, parts);
        }
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            parts.add(address.situation());
        }
        return new SetupStamp(parts);
    }

    /** The unit {@code a-b@c.service} also has the drop-ins of {@code a-b@.service}, {@code a-.service} and {@code service}. */
    private static Stream<String> beginningsOfFileNames(String unit) {
        return Stream.of(unit.replaceFirst("[-@.].*", ""), unit.substring(unit.lastIndexOf('.') + 1) + ".d");
    }

    private static void addVersions(Path folder, List<String> beginnings, List<String> parts) {
        for (String name : namesIn(folder.toFile())) {
            for (String beginning : beginnings) {
                if (name.startsWith(beginning)) {
                    File entry = folder.resolve(name).toFile();
                    parts.add(versionOf(entry));
                    namesIn(entry).forEach(dropIn -> parts.add(versionOf(new File(entry, dropIn))));
                }
            }
        }
    }

    private static List<String> namesIn(File folder) {
        String[] names = folder.list();
        return names == null ? List.of() : List.of(names);
    }

    private static String versionOf(File file) {
        return file + " " + file.lastModified() + " " + file.length();
    }
}
