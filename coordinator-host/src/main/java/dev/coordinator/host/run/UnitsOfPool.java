package dev.coordinator.host.run;

import dev.coordinator.common.work.ReportedWork;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Search for two units of this host in one pool, which {@code install} of 2.0.0 has allowed. They have the same id, so one has
 * replaced the other, and the cluster sees only one kind of work.
 */
final class UnitsOfPool {

    private UnitsOfPool() {}

    /** Returns what the host reports as undeclared. */
    static List<String> undeclared(Path root, String pool) {
        Pattern setting =
                Pattern.compile("(?m)(^COORDINATOR_POOL=|--pool-prefix=)" + Pattern.quote(pool) + "(?![^\"\\s])");
        long units = Stream.of("service", "run", "cron")
                .map(kind -> root.resolve("etc/coordinator/" + kind).toFile())
                .flatMap(folder -> Stream.of(Objects.requireNonNullElse(folder.listFiles(), new File[0])))
                .filter(file -> file.getName().endsWith(".env")
                        && setting.matcher(read(file)).find())
                .count();
        return units > 1 ? List.of(ReportedWork.MIXED_WORK) : List.of();
    }

    private static String read(File settings) {
        try {
            return Files.readString(settings.toPath());
        } catch (IOException onlyForRoot) {
            return "";
        }
    }
}
