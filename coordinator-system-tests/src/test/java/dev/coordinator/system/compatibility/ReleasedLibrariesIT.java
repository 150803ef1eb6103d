package dev.coordinator.system.compatibility;

import dev.coordinator.system.compatibility.Application.Jvm;
import dev.coordinator.testing.InstalledTools;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application on Java 17 keeps the libraries of 2.0.0, and they work with the present nodes. The client and its POMs
 * come from the checkout that {@code -Dupgrade.from} names, so it runs with the gRPC, Netty and messages of its release.
 */
final class ReleasedLibrariesIT {

    private static final Project PLAIN = new Project(Library.CLIENT, Versions.UNMANAGED);
    private static final Project BOOT_3 = new Project(Library.CLIENT, Versions.SPRING_BOOT_3_ACTUATOR);

    @TestFactory
    Stream<DynamicTest> applicationsOnJava17KeepWorking(@TempDir Path folder) throws Exception {
        String javaHome = System.getProperty("oldest.java", "");
        String checkout = System.getProperty("upgrade.from", "");
        InstalledTools.require(!javaHome.isEmpty(), "Java 17 (-Doldest.java=JAVA_HOME)");
        InstalledTools.require(!checkout.isEmpty(), "an earlier release (-Dupgrade.from, .ci/build-release)");
        Jvm java17 = new Jvm(Path.of(javaHome), 17);
        Publication released = new Publication(Path.of(checkout), "2.0.0", List.of("time", "proto", "client"));
        Path resources = released.checkout().resolve(Library.STARTER.artifact).resolve("src/main/resources");

        ApplicationCases tests = new ApplicationCases(folder, released, List.of(PLAIN, BOOT_3));
        return Stream.of(tests.withReleasedClient(PLAIN, java17), tests.withReleasedStarter(BOOT_3, resources, java17))
                .onClose(tests::close);
    }
}
