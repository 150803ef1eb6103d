package dev.coordinator.host.cron;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Directory of crontabs, such as {@code /etc/cron.d}. */
record CrontabDirectory(Path path) {

    static final int MAX_FILES = 1_000;

    /** As in Debian's cron. It skips what editors and package managers leave, and files such as {@code x.disabled}. */
    private static final Pattern CRONTAB_NAME = Pattern.compile("[A-Za-z0-9_-]+");

    /**
     * The names of its files, in order.
     *
     * @param skipped visible files that are no crontabs because of their names
     */
    record Listing(List<String> crontabs, List<String> skipped) {

        List<String> warnings() {
            return skipped.stream()
                    .map(name ->
                            name + " is skipped: as in cron, the name of a crontab has only letters, digits, _ and -")
                    .toList();
        }
    }

    /** @throws IllegalArgumentException if it can't be read, or has no crontab */
    Listing list() {
        String[] names = path.toFile().list();
        if (names == null) {
            throw new IllegalArgumentException(
                    Files.exists(path) ? "the directory can't be read" : "no such directory");
        }
        // A dangling link counts: its file is missing, and its jobs were not removed.
        Map<Boolean, List<String>> byValidity = Stream.of(names)
                .filter(name -> !name.startsWith(".") && !new File(path.toFile(), name).isDirectory())
                .sorted()
                .collect(Collectors.partitioningBy(CrontabDirectory::isCrontabName));
        Listing listing =
                new Listing(byValidity.getOrDefault(true, List.of()), byValidity.getOrDefault(false, List.of()));
        // A failed copy or a missing mount leaves an empty directory, which must not delete the records of all jobs.
        if (listing.crontabs().isEmpty()) {
            throw new IllegalArgumentException(
                    "the directory has no crontab, that is, no file whose name has only letters, digits, _ and -."
                            + " If it should have no jobs, add a file with a comment");
        }
        if (listing.crontabs().size() > MAX_FILES) {
            throw new IllegalArgumentException("a directory may have at most " + MAX_FILES + " crontabs, not "
                    + listing.crontabs().size());
        }
        return listing;
    }

    static boolean isCrontabName(String name) {
        return CRONTAB_NAME.matcher(name).matches();
    }
}
