package dev.coordinator.system.compatibility;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The most common cases of {@link ApplicationsRun}, and class paths with which the client must fail at once. */
@Tag("integration")
final class ApplicationsIT {

    private static final Project UNMANAGED = new Project(Library.CLIENT, Versions.UNMANAGED);
    private static final Project BOOT_3_STARTER = new Project(Library.STARTER, Versions.SPRING_BOOT_3_ACTUATOR);

    private static final List<Project> WORKING = List.of(
            UNMANAGED,
            new Project(Library.CLIENT, Versions.SPRING_BOOT_4_AND_OUR_PROTOBUF),
            new Project(Library.SHADED_CLIENT, Versions.SPRING_BOOT_3),
            new Project(Library.STARTER, Versions.SPRING_BOOT_4_ACTUATOR),
            new Project(Library.TEST_KIT, Versions.SPRING_BOOT_3));

    private static final List<Project> FAILING = List.of(
            new Project(Library.CLIENT, Versions.SPRING_BOOT_3),
            new Project(Library.CLIENT, Versions.PROTOBUF_3),
            new Project(Library.CLIENT, Versions.PROTOBUF_4_36));

    @TestFactory
    Stream<DynamicTest> applicationsOfTheLatestReleaseKeepWorking(@TempDir Path folder) throws Exception {
        List<Project> projects = Stream.of(WORKING, FAILING, List.of(BOOT_3_STARTER))
                .flatMap(List::stream)
                .toList();
        ApplicationCases tests = new ApplicationCases(folder, Publication.PRESENT, projects);
        List<DynamicTest> all = new ArrayList<>();
        WORKING.forEach(project -> all.add(tests.withPresentLibrary(project)));
        all.add(tests.warnsOfMissingHealth(BOOT_3_STARTER));
        FAILING.forEach(project -> all.add(tests.failsWhenBuilt(project)));
        all.add(tests.failsWhenBuiltWithout("io.grpc.NameResolverProvider", UNMANAGED));
        all.add(tests.failsWhenBuiltWithout("io.grpc.LoadBalancerProvider", UNMANAGED));
        return all.stream().onClose(tests::close);
    }
}
