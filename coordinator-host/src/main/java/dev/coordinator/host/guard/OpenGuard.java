package dev.coordinator.host.guard;

import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.host.linux.OwnDescriptors;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * One copy of the guard, which is checked and kept open. Whoever can replace the guard runs code as the user of coordctl.
 * Others may be able to change its folder, but that doesn't change the file behind a descriptor.
 */
final class OpenGuard implements Closeable {

    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    private final Path name;
    private final int owner;
    private final InputStream stream;
    private final Path descriptor;
    private final Map<String, Object> checkedAttributes;

    private OpenGuard(Path name, int owner, InputStream stream, Path descriptor) throws IOException {
        this.name = name;
        this.owner = owner;
        this.stream = stream;
        this.descriptor = descriptor;
        this.checkedAttributes = attributes();
    }

    /**
     * Opens a file that must have this content.
     *
     * @param owner the user who may own it, beside root and the user of coordctl
     */
    static synchronized OpenGuard open(Path file, int owner, byte[] content) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is missing");
        }
        Path name = file.toRealPath();
        List<Path> earlier = OwnDescriptors.to(name);
        InputStream stream = new FileInputStream(name.toFile());
        try {
            Path descriptor = OwnDescriptors.to(name).stream()
                    .filter(link -> !earlier.contains(link))
                    .findFirst()
                    .orElseThrow(() -> new IOException(name + " was replaced"));
            OpenGuard guard = new OpenGuard(name, owner, stream, descriptor);
            if (!guard.isPrivate(descriptor)) {
                throw new IOException("other users can change " + name);
            }
            if (!Arrays.equals(stream.readNBytes(content.length + 1), content)) {
                throw new IOException(name + " is not the guard of this coordctl");
            }
            return guard;
        } catch (IOException e) {
            stream.close();
            throw e;
        }
    }

    /** The path by which coordctl runs it now; empty if the file has changed, or may not be executed. */
    Optional<Path> command() {
        try {
            if (!attributes().equals(checkedAttributes) || !Files.isExecutable(descriptor)) {
                return Optional.empty();
            }
            Optional<Path> safe = safeName();
            return safe.isEmpty() && OwnDescriptors.areVisibleToChildren() ? Optional.of(descriptor) : safe;
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Its name, if that still leads to it, and no other user can change that. */
    Optional<Path> safeName() {
        try {
            Path part = Objects.requireNonNull(name.getRoot());
            for (Path next : name) {
                part = part.resolve(next);
                if (!isPrivate(part, LinkOption.NOFOLLOW_LINKS)) {
                    return Optional.empty();
                }
            }
            return Files.isSameFile(name, descriptor) ? Optional.of(name) : Optional.empty();
        } catch (IOException removed) {
            return Optional.empty();
        }
    }

    /** In a sticky folder, such as /tmp, only the owner can replace a file. */
    private boolean isPrivate(Path path, LinkOption... options) throws IOException {
        int user = (int) Files.getAttribute(path, "unix:uid", options);
        int mode = (int) Files.getAttribute(path, "unix:mode", options);
        return (user == 0 || user == owner || user == ProcessUser.effectiveId())
                && ((mode & WRITABLE_BY_OTHERS) == 0 || ((mode & STICKY) != 0 && Files.isDirectory(path, options)));
    }

    private Map<String, Object> attributes() throws IOException {
        return Files.readAttributes(descriptor, "unix:uid,mode,size,lastModifiedTime");
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }

    @Override
    public String toString() {
        return name.toString();
    }
}
