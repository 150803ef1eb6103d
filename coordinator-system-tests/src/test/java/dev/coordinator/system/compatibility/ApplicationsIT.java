package dev.coordinator.system.compatibility;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The most common cases of {@link ApplicationsRun}, and class paths with which the client must fail at once. */
final class ApplicationsIT {

    private static final Project UNMANAGED = new Project(Library.CLIENT, Versions.UNMANAGED);
    private static final Project BOOT_3 = new Project(Library.CLIENT, Versions.SPRING_BOOT_3);
    private static final Project BOOT_4 = new Project(Library.CLIENT, Versions.SPRING_BOOT_4);
    private static final Project OWN_GRPC = new Project(Library.CLIENT, Versions.OWN_GRPC_1_86_SERVICES);
    private static final Project CONFLICTING = new Project(Library.CLIENT, Versions.CONFLICTING);
    private static final Project STARTER = new Project(Library.STARTER, Versions.SPRING_BOOT_3);
    private static final Project KIT = new Project(Library.TEST_KIT, Versions.SPRING_BOOT_3);

    @TestFactory
    Stream<DynamicTest> applicationsOfTheLatestReleaseKeepWorking(@TempDir Path folder) throws Exception {
        ApplicationCases tests =
                new ApplicationCases(folder, List.of(UNMANAGED, BOOT_3, BOOT_4, OWN_GRPC, CONFLICTING, STARTER, KIT));
        return Stream.of(
                        tests.withPresentLibrary(UNMANAGED),
                        tests.withPresentLibrary(BOOT_3),
                        tests.withPresentLibrary(BOOT_4),
                        tests.withPresentLibrary(OWN_GRPC),
                        tests.withPresentLibrary(STARTER),
                        tests.withPresentLibrary(KIT),
                        tests.withReleasedClient(UNMANAGED),
                        tests.failsWhenBuilt(CONFLICTING),
                        tests.failsWhenBuiltWithout("io.grpc.NameResolverProvider", UNMANAGED),
                        tests.failsWhenBuiltWithout("io.grpc.LoadBalancerProvider", UNMANAGED))
                .onClose(tests::close);
    }
}
