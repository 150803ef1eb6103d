package dev.coordinator.system.compatibility;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications that are compiled against the latest release run with the present libraries and nodes, with many {@link
 * Versions}. Where the plain client can't work, it fails at once, and the shaded client works.
 */
@Tag("applications")
final class ApplicationsRun {

    private static final List<Versions> FIT_FOR_PLAIN_CLIENT = List.of(
            Versions.UNMANAGED,
            Versions.NETTY_4_2,
            Versions.GRPC_1_75,
            Versions.GRPC_1_86,
            Versions.SPRING_BOOT_4_AND_OUR_PROTOBUF,
            Versions.OWN_NETTY_4_2,
            Versions.OWN_NETTY_4_2_HTTP,
            Versions.OWN_GRPC_1_82,
            Versions.OWN_GRPC_1_86,
            Versions.OWN_GRPC_1_82_SERVICES,
            Versions.OWN_GRPC_1_86_SERVICES,
            Versions.OWN_GRPC_1_86_STUBS,
            Versions.OWN_GRPC_1_86_SHADED);

    /** These have Netty 4.1, or an older Protocol Buffers. */
    private static final List<Versions> TOO_OLD_FOR_PLAIN_CLIENT = List.of(
            Versions.NETTY_4_1,
            Versions.OWN_NETTY_4_1,
            Versions.PROTOBUF_3,
            Versions.PROTOBUF_4_36,
            Versions.SPRING_BOOT_3,
            Versions.SPRING_BOOT_4,
            Versions.QUARKUS_3,
            Versions.MICRONAUT_4);

    @TestFactory
    Stream<DynamicTest> applicationsOfTheLatestReleaseKeepWorking(@TempDir Path folder) throws Exception {
        List<Project> failing = projects(Library.CLIENT, TOO_OLD_FOR_PLAIN_CLIENT);
        List<Project> working = Stream.of(
                        projects(Library.CLIENT, FIT_FOR_PLAIN_CLIENT),
                        projects(Library.SHADED_CLIENT, TOO_OLD_FOR_PLAIN_CLIENT),
                        projects(
                                Library.STARTER,
                                List.of(Versions.SPRING_BOOT_3, Versions.SPRING_BOOT_4_0, Versions.SPRING_BOOT_4)),
                        projects(
                                Library.TEST_KIT,
                                List.of(Versions.SPRING_BOOT_3, Versions.SPRING_BOOT_4, Versions.PROTOBUF_3)))
                .flatMap(List::stream)
                .toList();
        ApplicationCases tests = new ApplicationCases(
                folder,
                Publication.PRESENT,
                Stream.concat(failing.stream(), working.stream()).toList());
        return Stream.concat(
                        failing.stream().map(tests::failsWhenBuilt),
                        working.stream().map(tests::withPresentLibrary))
                .onClose(tests::close);
    }

    private static List<Project> projects(Library library, List<Versions> versions) {
        return versions.stream().map(each -> new Project(library, each)).toList();
    }
}
