package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/** Disk of a node: ext4 on a loop device in memory. Mounts and device end with the namespace of this process. */
final class LoopDisk {

    private static final long EXT4_IOC_SHUTDOWN = 0x8004587dL;
    private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;

    private final Path folder;
    private final Path mounted;

    /** @param data becomes a link to a directory on the disk */
    LoopDisk(Path folder, Path data) throws IOException, InterruptedException {
        Shell.requireOwnNamespaces();
        this.folder = Files.createDirectory(folder);
        Shell.run(folder, "mount -t tmpfs memory \"$PWD\"");
        mounted = Files.createDirectory(folder.resolve("mounted"));
        Shell.run(folder, "truncate -s 384M image; mkfs.ext4 -q -m 0 -b 4096 image; mount -o loop image mounted");
        Files.createSymbolicLink(data, Files.createDirectory(mounted.resolve("data")));
        Shell.run(folder, "sync -f mounted");
    }

    /** May be repeated, if space has become free. */
    void fill() throws IOException, InterruptedException {
        Shell.run(mounted, "! fallocate -l 1G ballast");
        assertThat(Files.size(mounted.resolve("ballast")))
                .as("size of the ballast")
                .isPositive();
    }

    void free() throws IOException {
        Files.delete(mounted.resolve("ballast"));
    }

    /** From now on every access fails, and what was not synced never reaches the device. */
    void disconnect() throws IOException {
        int descriptor = Libc.open(mounted.toString(), Libc.O_RDONLY | Libc.O_CLOEXEC);
        Files.writeString(mounted.resolve("unsynced"), "lost");
        byte[] flags = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(EXT4_GOING_FLAGS_NOLOGFLUSH)
                .array();
        Libc.ioctl(descriptor, EXT4_IOC_SHUTDOWN, flags);
        Libc.close(descriptor);
    }

    /** The node must have stopped. */
    void reconnect() throws IOException, InterruptedException {
        Shell.run(folder, "umount mounted; mount -o loop image mounted");
        assertThat(mounted.resolve("unsynced").toFile().length())
                .as("bytes that were not synced")
                .isZero();
        Files.deleteIfExists(mounted.resolve("unsynced"));
    }
}
