package dev.coordinator.client.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Files in which Linux shows its boot id and its mounts. They tell whether a lock in a directory can prove a death. */
public record KernelFiles(Path bootIdFile, Path mountTable) {

    public static final KernelFiles SYSTEM =
            new KernelFiles(Path.of("/proc/sys/kernel/random/boot_id"), Path.of("/proc/self/mountinfo"));

    /** File systems whose locks and inodes belong to this kernel alone. */
    private static final Set<String> LOCAL_FILE_SYSTEMS = Set.of(
            "ext2",
            "ext3",
            "ext4",
            "xfs",
            "btrfs",
            "zfs",
            "f2fs",
            "bcachefs",
            "jfs",
            "reiserfs",
            "ubifs",
            "tmpfs",
            "ramfs",
            "rootfs",
            "overlay",
            "fuse.fuse-overlayfs");

    private static final int MOUNT_ID_COLUMN = 0;
    private static final int DEVICE_COLUMN = 2;

    /** Returns the random id that Linux draws at each boot; empty if this system shows none. */
    public Optional<String> bootId() {
        try {
            String id = Files.readString(bootIdFile).strip();
            return id.isEmpty() ? Optional.empty() : Optional.of(id);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns why a free lock in this directory proves nothing; empty if it can be a proof. */
    public Optional<String> whyNoProofIn(Path directory) {
        if (bootId().isEmpty()) {
            return Optional.of("this system has no boot id of Linux");
        }
        String type = fileSystemOf(directory).orElse("unknown");
        return LOCAL_FILE_SYSTEMS.contains(type)
                ? Optional.empty()
                : Optional.of("its file system (" + type + ") is not known to be local");
    }

    /**
     * Several mounts may have the same path, and {@link Files#getFileStore} returns the lowest, which is hidden. So this
     * looks for the device. A subvolume has a device that the table lacks, and is found by the id of its mount.
     */
    private Optional<String> fileSystemOf(Path directory) {
        try {
            List<String> mounts = Files.readAllLines(mountTable, ISO_8859_1);
            Optional<String> ofDevice = typeOf(mounts, DEVICE_COLUMN, deviceOf(directory));
            return ofDevice.isPresent()
                    ? ofDevice
                    : mountIdOf(directory).flatMap(id -> typeOf(mounts, MOUNT_ID_COLUMN, id));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A line is like {@code 32 2 254:0 / / rw - ext4 /dev/vda rw}. */
    private static Optional<String> typeOf(List<String> mounts, int column, String value) {
        return mounts.stream()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(fields -> fields.contains("-") && fields.get(column).equals(value))
                .map(fields -> fields.get(fields.indexOf("-") + 1))
                .findFirst();
    }

    /** Returns the major and the minor number, as Linux encodes them in {@code st_dev}. */
    private static String deviceOf(Path directory) throws IOException {
        long device = (Long) Objects.requireNonNull(Files.getAttribute(directory, "unix:dev"));
        return ((device >> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >> 12) & 0xfff00));
    }

    private static Optional<String> mountIdOf(Path directory) throws IOException {
        return OpenDirectory.withDescriptor(
                directory,
                descriptor ->
                        Files.readAllLines(Path.of("/proc/self/fdinfo").resolve(descriptor.getFileName())).stream()
                                .filter(line -> line.startsWith("mnt_id:"))
                                .map(line -> line.substring("mnt_id:".length()).strip())
                                .findFirst());
    }
}
