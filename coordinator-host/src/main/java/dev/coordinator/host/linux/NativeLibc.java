package dev.coordinator.host.linux;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import dev.coordinator.common.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** The C library of this process, through JNA. */
public final class NativeLibc {

    private final NativeLibrary library = NativeLibrary.getProcess();

    private NativeLibc() {}

    /**
     * Loads JNA's native library. JNA must unpack it first, and containers often have a read-only or noexec /tmp.
     *
     * @param folders the first that allows writing and executing is used; nothing remains in it
     */
    public static synchronized NativeLibc load(List<Path> folders) throws IOException {
        // Without this property, JNA runs ldconfig to find libraries.
        System.setProperty("jna.platform.library.path", "");
        for (Path folder : folders) {
            Path own;
            try {
                own = Files.createTempDirectory(folder, ".jna");
            } catch (IOException readOnly) {
                continue;
            }
            try {
                if (allowsExecution(own)) {
                    System.setProperty("jna.tmpdir", own.toString());
                    return new NativeLibc();
                }
            } finally {
                System.clearProperty("jna.tmpdir");
                DurableFiles.deleteRecursively(own);
            }
        }
        throw new IOException("it needs a directory that is writable and not mounted noexec, one of " + folders);
    }

    private static boolean allowsExecution(Path folder) throws IOException {
        return Files.isExecutable(Files.createFile(
                folder.resolve("probe"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
    }

    /**
     * Calls a function that returns a negative number if it fails.
     *
     * @throws LastErrorException with {@code errno}
     */
    public int call(String name, Object... arguments) {
        int result = callUnchecked(name, arguments);
        if (result < 0) {
            throw new LastErrorException(Native.getLastError());
        }
        return result;
    }

    /** Calls a function, and returns its result whatever it is. */
    int callUnchecked(String name, Object... arguments) {
        return library.getFunction(name).invokeInt(arguments);
    }

    /** Returns the system's text for an error. */
    String describe(LastErrorException error) {
        return library.getFunction("strerror").invokeString(new Object[] {error.getErrorCode()}, false);
    }
}
