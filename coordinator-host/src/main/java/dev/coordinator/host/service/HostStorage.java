package dev.coordinator.host.service;

import com.google.common.collect.Streams;
import dev.coordinator.command.Risk;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Whether the folders and volumes of containers keep their data on this host. It may hang on a network file system. */
public record HostStorage(ContainerEngine engine, HostCommands commands) {

    /** Of FUSE only those of a network, because mergerfs and gocryptfs keep their data on the host. */
    private static final Pattern SHARED_TYPE = Pattern.compile(
            "nfs4?|cifs|smb3|ceph|glusterfs|gfs2|ocfs2|lustre|gpfs|beegfs|afs|9p|virtiofs|autofs"
                    + "|fuse\\.(glusterfs|ceph(-fuse)?|sshfs|s3fs|gcsfuse|rclone|juicefs|seaweedfs|(moose|lizard|m)fs)");

    private static final Pattern WITHOUT_DATA = Pattern.compile(
            "/(dev|proc|sys|run(?!/media)|var/run|lib/modules|etc/localtime|etc/timezone)(/.*)?|.*\\.sock");

    /** The driver of a volume, and its options. */
    public record VolumeDriver(String name, EngineData options) {

        public Optional<String> boundPath() {
            String device = options.text("device");
            boolean isBind = device.startsWith("/") && options.text("o").matches("(.*,)?r?bind(,.*)?");
            return isBind ? Optional.of(device) : Optional.empty();
        }

        boolean keepsDataHere() {
            String type = options.text("type");
            return List.of("", "local").contains(name)
                    && !type.equals("tmpfs")
                    && !SHARED_TYPE.matcher(type).matches();
        }
    }

    /** The risk of a mount to which this container or service writes. */
    public static Risk riskOf(ContainerMount mount, String owner) {
        boolean isAnonymous = mount.source().isEmpty();
        return new Risk(
                "local-data=" + (isAnonymous ? owner + ":" + mount.target() : mount.source()),
                "What " + owner + " writes to " + mount.target() + " stays on this host, in " + mount.describe()
                        + ". After a move, the next primary has its own copy, which may be empty or old",
                "Keep it on shared storage, such as NFS, or mount it read-only");
    }

    public static boolean holdsData(String path) {
        return !WITHOUT_DATA.matcher(path).matches();
    }

    /** Returns empty for a folder, and for a volume that is anonymous or doesn't exist yet. */
    public Optional<VolumeDriver> driverOf(ContainerMount mount) throws IOException {
        if (mount.isBind() || mount.source().isEmpty()) {
            return Optional.empty();
        }
        try {
            return engine.inspect("volume", List.of(mount.source()), commands).stream()
                    .map(existing -> new VolumeDriver(existing.text("Driver"), existing.at("Options")))
                    .findFirst();
        } catch (HostCommands.CommandFailedException notCreated) {
            return Optional.empty();
        }
    }

    /** The folder of this host behind a mount, if it has one. */
    public static Optional<String> pathOf(ContainerMount mount, Optional<VolumeDriver> driver) {
        return mount.isBind() ? Optional.of(mount.source()) : driver.flatMap(VolumeDriver::boundPath);
    }

    /** Whether a container can write data there that other hosts don't see. */
    public boolean keepsDataHere(ContainerMount mount, Optional<VolumeDriver> driver) throws IOException {
        if (!mount.isWritable()) {
            return false;
        }
        Optional<String> path = pathOf(mount, driver);
        return path.isPresent()
                ? holdsData(path.get()) && !isShared(path.get(), commands)
                : driver.map(VolumeDriver::keepsDataHere).orElse(true);
    }

    public static boolean isShared(String path, HostCommands commands) throws IOException {
        File existing = new File(path);
        while (!existing.exists()) {
            existing = Objects.requireNonNull(existing.getParentFile());
        }
        try {
            String types = commands.run("findmnt", "--noheadings", "--output=FSTYPE", "--target", existing.getPath());
            return SHARED_TYPE
                    .matcher(Streams.findLast(types.lines()).orElse("").strip())
                    .matches();
        } catch (HostCommands.CommandFailedException unknown) {
            return false;
        }
    }
}
