package dev.coordinator.common.launch;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Whether a program writes a class archive that it lacks: the value of its variable {@code …_ARCHIVE}. */
enum ClassArchivePolicy {
    /** Never. */
    MANUAL,
    /** Outside containers. A container loses its files when it ends, and may have no memory to spare. */
    DEFAULT,
    /** Also in a container. */
    AUTOMATIC,
    /** In the folder that the variable names, which is usually in the volume of a container. */
    NAMED_FOLDER;

    static ClassArchivePolicy of(String value, Path archive) {
        return switch (value) {
            case "manual" -> MANUAL;
            case "automatic" -> AUTOMATIC;
            default -> value.startsWith("/") && Path.of(value).equals(archive.getParent()) ? NAMED_FOLDER : DEFAULT;
        };
    }

    boolean writesIn(Surroundings place) {
        return switch (this) {
            case MANUAL -> false;
            case DEFAULT -> !place.isContainer() && !place.isFirstProcess();
            case AUTOMATIC -> !place.isFirstProcess();
            case NAMED_FOLDER -> !place.hasSmallCpuLimit();
        };
    }

    /**
     * Where a program runs.
     *
     * @param root of the file system
     */
    record Surroundings(Path root, Map<String, String> variables) {

        boolean isContainer() {
            return new File(root.toFile(), ".dockerenv").exists()
                    || new File(root.toFile(), "run/.containerenv").exists()
                    || !variables.getOrDefault("KUBERNETES_SERVICE_HOST", "").isEmpty();
        }

        /** Java would inherit the writer, and never reap it. */
        boolean isFirstProcess() {
            try {
                return Files.readSymbolicLink(root.resolve("proc/self"))
                        .toString()
                        .equals("1");
            } catch (IOException absent) {
                return false;
            }
        }

        /** With less than one processor, the writer would use up the program's share, whatever its priority. */
        boolean hasSmallCpuLimit() {
            String limit = cgroupValue("cpu.max");
            if (limit.isEmpty()) {
                limit = cgroupValue("cpu/cpu.cfs_quota_us") + " " + cgroupValue("cpu/cpu.cfs_period_us");
            }
            String[] quotaAndPeriod = limit.split(" ", -1);
            return limit.matches("[0-9]{1,18} [0-9]{1,18}")
                    && Long.parseLong(quotaAndPeriod[0]) < Long.parseLong(quotaAndPeriod[1]);
        }

        private String cgroupValue(String file) {
            try {
                return Files.readString(root.resolve("sys/fs/cgroup").resolve(file))
                        .strip();
            } catch (IOException absent) {
                return "";
            }
        }
    }
}
