package dev.coordinator.system.compatibility;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications that are compiled against the latest release run with the present libraries and nodes, with all {@link
 * Versions}. The plain client of that release runs against the present nodes.
 */
@Tag("applications")
final class ApplicationsRun {

    private static final List<Project> CONFLICTING = List.of(
            new Project(Library.CLIENT, Versions.CONFLICTING), new Project(Library.CLIENT, Versions.OWN_NETTY_4_1));

    @TestFactory
    Stream<DynamicTest> applicationsOfTheLatestReleaseKeepWorking(@TempDir Path folder) throws Exception {
        List<Project> projects = projects();
        ApplicationCases tests = new ApplicationCases(folder, projects);
        List<DynamicTest> all =
                new ArrayList<>(CONFLICTING.stream().map(tests::failsWhenBuilt).toList());
        for (Versions versions : List.of(Versions.UNMANAGED, Versions.SPRING_BOOT_3, Versions.SPRING_BOOT_4)) {
            all.add(tests.withReleasedClient(new Project(Library.CLIENT, versions)));
        }
        projects.stream()
                .filter(project -> !CONFLICTING.contains(project))
                .forEach(project -> all.add(tests.withPresentLibrary(project)));
        return all.stream().onClose(tests::close);
    }

    /** The other libraries contain gRPC and Netty under other names, so a few versions are enough for them. */
    private static List<Project> projects() {
        List<Project> projects = new ArrayList<>();
        EnumSet.complementOf(EnumSet.of(Versions.SPRING_BOOT_4_BROKERS))
                .forEach(versions -> projects.add(new Project(Library.CLIENT, versions)));
        for (Versions boot : List.of(Versions.SPRING_BOOT_3, Versions.SPRING_BOOT_4_0, Versions.SPRING_BOOT_4)) {
            projects.add(new Project(Library.STARTER, boot));
        }
        for (Versions versions : List.of(Versions.SPRING_BOOT_3, Versions.SPRING_BOOT_4, Versions.CONFLICTING)) {
            projects.add(new Project(Library.SHADED_CLIENT, versions));
            projects.add(new Project(Library.TEST_KIT, versions));
        }
        return projects;
    }
}
