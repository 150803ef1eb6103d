package dev.coordinator.system.compatibility;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The programs with jobs, beans and listeners do what their authors expect. */
@Tag("alone")
final class ProgramsIT {

    @TestFactory
    Stream<DynamicTest> programsWork(@TempDir Path folder) throws Exception {
        return new Programs(folder, EnumSet.complementOf(EnumSet.of(ProgramLanguage.SPRING_WITH_BROKER)), 2).tests();
    }

    @Tag("integration")
    @TestFactory
    Stream<DynamicTest> programsWithABrokerWork(@TempDir Path folder) throws Exception {
        return new Programs(folder, EnumSet.of(ProgramLanguage.SPRING_WITH_BROKER), 1).tests();
    }
}
