package dev.coordinator.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/**
 * Build tool that copies the classes of picocli in the format of Java 8. Its own format is that of Java 5, which a class archive
 * can't hold in the verified and linked state.
 */
final class PicocliUpgrader {

    /** Rebuilding the methods gives them the stack maps that the new format requires. */
    private static final ClassTransform UPGRADE = ClassTransform.dropping(ClassFileVersion.class::isInstance)
            .andThen(ClassTransform.endHandler(type -> type.withVersion(ClassFile.JAVA_8_VERSION, 0)))
            .andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));

    private PicocliUpgrader() {}

    /** Argument: the jar to write. */
    public static void main(String[] arguments) throws IOException, URISyntaxException {
        Path original = Path.of(CommandLine.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        ClassFile format = ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS, ClassFile.ConstantPoolSharingOption.NEW_POOL);
        try (ZipFile in = new ZipFile(original.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().matches("picocli/.*\\.class")) {
                    out.putNextEntry(new ZipEntry(entry.getName()));
                    out.write(format.transformClass(
                            format.parse(in.getInputStream(entry).readAllBytes()), UPGRADE));
                }
            }
        }
    }
}
