package dev.coordinator.system.faults;

import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.system.harness.NetworkNamespace;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ScreenReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.opentest4j.TestAbortedException;

/** What a run needs beyond Linux and a JDK. It leaves out the faults and clients that the machine can't provide. */
enum Ability {
    /** Root, iproute2 and TUN devices. */
    NETWORK,
    /** The same, and ext4 on loop devices. */
    DISKS,
    /** A C compiler. */
    CLOCKS,
    /** The right to use the sockets of a child process, with Linux 5.6. */
    SOCKETS,
    /** Root, and a kernel in which a PID namespace may choose its next process id. */
    PROCESS_IDS,
    PYTHON,
    NODE,
    GO;

    /** The programs of a run in other languages. */
    static final Path SOURCES = Path.of("src", "test", "faults").toAbsolutePath();

    /** What all runs share: the programs that were built from them. */
    static final Path PROGRAMS = Path.of("target", "faults", "programs").toAbsolutePath();

    private static final Map<Ability, Boolean> PRESENT = new EnumMap<>(Ability.class);

    /** Returns those of the wanted abilities that this machine has, and builds their programs once. */
    static synchronized Set<Ability> prepare(Set<Ability> wanted) throws IOException, InterruptedException {
        Set<Ability> present = EnumSet.noneOf(Ability.class);
        for (Ability ability : wanted) {
            if (!PRESENT.containsKey(ability)) {
                PRESENT.put(ability, ability.isPresent());
            }
            if (PRESENT.getOrDefault(ability, false)) {
                present.add(ability);
            }
        }
        if (!present.contains(NETWORK)) {
            present.remove(DISKS);
        }
        return present;
    }

    private boolean isPresent() throws IOException, InterruptedException {
        try {
            prepare(Files.createDirectories(PROGRAMS));
            return true;
        } catch (TestAbortedException missing) {
            ScreenReport.skipped("the faults that need " + this, String.valueOf(missing.getMessage()));
            return false;
        }
    }

    private void prepare(Path folder) throws IOException, InterruptedException {
        switch (this) {
            case NETWORK ->
                tryInNamespaces(folder, "ip tuntap add probe mode tun; ip rule add lookup 9; ip link add type veth");
            case DISKS -> {
                InstalledTools.require("mkfs.ext4");
                tryInNamespaces(
                        folder,
                        "mount -t tmpfs memory .; cd \"$PWD\"; truncate -s 8M image; mkfs.ext4 -q image; mkdir to; mount -o loop image to");
            }
            case CLOCKS -> {
                InstalledTools.require("gcc");
                InstalledTools.require(Files.exists(Path.of("/usr/include/dlfcn.h")), "libc6-dev");
                Files.copy(
                        SOURCES.resolve("clock/skewed_clock.c"),
                        folder.resolve("skewed_clock.c"),
                        StandardCopyOption.REPLACE_EXISTING);
                Shell.run(folder, "gcc -D_GNU_SOURCE -O2 -Wall -shared -fPIC -o skewed_clock.so skewed_clock.c -ldl");
            }
            case SOCKETS -> Assumptions.assumeTrue(ProcessSockets.areAccessible(), "pidfd_getfd is not allowed");
            case PROCESS_IDS -> tryInNamespaces(folder, "echo 100 >" + AgentFaults.LAST_PROCESS_ID);
            case PYTHON -> InstalledTools.require("python3");
            case NODE -> InstalledTools.require("node");
            case GO -> GoProgram.build(SOURCES.resolve("recording_member.go"), folder, "faults");
        }
    }

    private static void tryInNamespaces(Path folder, String script) throws IOException, InterruptedException {
        NetworkNamespace.requireRight();
        try {
            Shell.run(folder, String.join(" ", FaultRun.NEW_NAMESPACES) + " sh -ec '" + script + "'");
        } catch (IOException failed) {
            Assumptions.abort(failed.toString());
        }
    }
}
