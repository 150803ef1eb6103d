package dev.coordinator.host.compose;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The override file in which coordctl gives {@code cgroup_parent} to the services that lack it. It lies in the folder of the
 * project, so that it also applies to the operator's own commands. A file that the operator has written or edited is left alone.
 */
final class ComposeOverride {

    private static final String HEADER = """
            # Written by coordctl: these services start only on the primary.
            # After you add or remove a service, run 'coordctl install' again.
            # If you edit this file, coordctl no longer updates it.
            services:
            """;

    /** What {@code uninstall} leaves. It counts as no file. */
    private static final String EMPTIED = """
            # Emptied by 'coordctl uninstall'. You can delete this file.
            services: {}
            """;

    /** Without a service or a version, Compose 1 takes a file for its oldest format. Later releases warn of a version. */
    private static final String EMPTIED_FOR_COMPOSE_1 = EMPTIED + "version: '3'\n";

    private static final Pattern SERVICE = Pattern.compile("(?m)^  \"(.+)\":$");

    private final ComposeProgram compose;
    private final ProjectFolder folder;
    private final String slice;

    /** Empty if coordctl can't provide the file. */
    private final Optional<Path> file;

    private final Set<String> listed;

    /** The options with which Compose can read the project. They leave out a file that lists a removed service. */
    private final List<String> options;

    private final ComposeConfig config;
    private volatile Optional<ComposeConfig> allProfiles = Optional.empty();

    /** @throws UnsafeServiceException if Compose rejects the project, or no start could put a service into the slice */
    ComposeOverride(ComposeProgram compose, ProjectFolder folder, String slice) throws IOException {
        this.compose = compose;
        this.folder = folder;
        this.slice = slice;
        List<Path> existing = existingIn(folder);
        Set<String> own = existing.size() == 1 ? servicesIfOwn(existing.getFirst(), slice) : Set.of();
        this.listed = own;
        boolean mayWrite = (existing.isEmpty() || !own.isEmpty()) && Files.isWritable(folder.path());
        this.file = mayWrite
                ? folder.mainFile().map(main -> existing.isEmpty() ? overrideOf(folder, main) : existing.getFirst())
                : Optional.empty();
        List<String> working = List.of();
        ComposeConfig read;
        try {
            read = compose.config(folder, working);
        } catch (UnsafeServiceException rejected) {
            if (file.isEmpty() || own.isEmpty()) {
                throw rejected;
            }
            working = List.of("--file", folder.mainFile().orElseThrow());
            read = compose.config(folder, working);
        }
        this.options = working;
        this.config = read;
        if (!folder.hasKnownFiles()) {
            requireGate();
        }
    }

    private static Path overrideOf(ProjectFolder folder, String mainFile) {
        return folder.path().resolve(ProjectFolder.overrideOf(mainFile));
    }

    private static List<Path> existingIn(ProjectFolder folder) throws IOException {
        List<Path> existing = new ArrayList<>();
        for (String name : ProjectFolder.DEFAULT_FILES) {
            Path file = overrideOf(folder, name);
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                    && !List.of(EMPTIED, EMPTIED_FOR_COMPOSE_1).contains(textOf(file))) {
                existing.add(file);
            }
        }
        return existing;
    }

    private static String textOf(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                : "";
    }

    private static Set<String> servicesIfOwn(Path file, String slice) throws IOException {
        String text = textOf(file);
        Set<String> services =
                SERVICE.matcher(text).results().map(line -> line.group(1)).collect(Collectors.toSet());
        return text.equals(textFor(services, slice)) ? services : Set.of();
    }

    private static String textFor(Set<String> services, String slice) {
        return services.stream()
                .sorted()
                .map(service -> "  \"" + service + "\":\n    cgroup_parent: " + slice + "\n")
                .collect(Collectors.joining("", HEADER, ""));
    }

    private boolean canSupply(ComposeConfig project, String service) {
        return file.isPresent() && !project.service(service).has("cgroup_parent");
    }

    /** The active services that lack the line, and can't get it from this file. */
    private List<String> unsupplied() {
        return config.servicesOutside(slice).stream()
                .filter(service -> !canSupply(config, service))
                .toList();
    }

    /** @throws UnsafeServiceException if the operator's own {@code up} would start a service outside the slice, even after an update */
    void requireGate() throws UnsafeServiceException {
        List<String> outside = unsupplied();
        if (!outside.isEmpty()) {
            throw refusal(outside);
        }
    }

    private UnsafeServiceException refusal(Collection<String> outside) {
        return new UnsafeServiceException(
                "The project " + folder.path() + " has services outside its slice, so no gate can refuse their start",
                "In its override file, or else in its Compose file, add the line 'cgroup_parent: " + slice
                        + "' to each of these services: " + String.join(", ", outside));
    }

    ComposeConfig config() {
        return config;
    }

    boolean isNeeded() {
        return !listed.isEmpty() || fault().isPresent();
    }

    /** Says why the file must be updated before the project starts. */
    Optional<String> fault() {
        if (!options.isEmpty()) {
            return Optional.of(file.orElseThrow() + " no longer fits its project. Run 'coordctl install' again");
        }
        return config.servicesOutside(slice).stream().anyMatch(service -> canSupply(config, service))
                ? gap()
                : Optional.empty();
    }

    /** Names the services that the operator's own {@code up} would start outside the slice. */
    Optional<String> gap() {
        List<String> outside = config.servicesOutside(slice);
        if (outside.isEmpty() || !options.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "the project " + folder.path() + " has services outside its gate: " + String.join(", ", outside)
                        + (unsupplied().isEmpty()
                                ? ". Run 'coordctl install' again"
                                : ". Give each the line 'cgroup_parent: " + slice + "'"));
    }

    /** Whether Compose can read the project without options. */
    boolean fits() {
        return options.isEmpty();
    }

    /** Returns the file if coordctl has written it. It needs no inspection. */
    static Optional<Path> ownFile(Path folder, String slice) throws IOException {
        for (String name : ProjectFolder.DEFAULT_FILES) {
            Path file = folder.resolve(ProjectFolder.overrideOf(name));
            if (!servicesIfOwn(file, slice).isEmpty()) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** Returns the file if {@link #update} would change it. */
    Optional<Path> outdatedFile() throws IOException {
        return file.isPresent() && (fault().isPresent() || !wanted().equals(listed)) ? file : Optional.empty();
    }

    /** The services of inactive profiles that stay outside the slice. */
    List<String> leftOutside() throws IOException {
        ComposeConfig all = withAllProfiles();
        return all.servicesOutside(slice).stream()
                .filter(service -> !canSupply(all, service))
                .toList();
    }

    /**
     * Whether a container outside the slice may be meant for all hosts, as a backup or an agent is. No start by coordctl creates a
     * one-off or a service of an inactive profile. But if the operator's files leave an active service outside too, it is no choice.
     */
    boolean isLeftOutsideByChoice(ProjectContainer container) throws IOException {
        List<String> active = config.startedServices();
        if (unsupplied().stream().anyMatch(active::contains)) {
            return false;
        }
        return container.isOneOff()
                || (!active.contains(container.service())
                        && withAllProfiles().services().contains(container.service()));
    }

    private Set<String> wanted() throws IOException {
        ComposeConfig all = withAllProfiles();
        return all.services().stream()
                .filter(service -> listed.contains(service) || canSupply(all, service))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    ComposeConfig withAllProfiles() throws IOException {
        if (allProfiles.isEmpty()) {
            allProfiles = Optional.of(readAllProfiles());
        }
        return allProfiles.get();
    }

    private ComposeConfig readAllProfiles() throws IOException {
        try {
            return config.isOfCompose1()
                    ? config
                    : compose.config(
                            folder,
                            Stream.concat(options.stream(), Stream.of("--profile=*"))
                                    .toList());
        } catch (UnsafeServiceException unusableProfile) {
            return config;
        }
    }

    /**
     * Writes the file, and returns the new state.
     *
     * @throws UnsafeServiceException if Compose ignores or rejects the file. The change is then undone
     */
    ComposeOverride update() throws IOException {
        Set<String> wanted = wanted();
        write(wanted);
        ComposeOverride updated = new ComposeOverride(compose, folder, slice);
        if (updated.fault().isPresent()) {
            write(listed);
            throw refusal(wanted);
        }
        return updated;
    }

    private void write(Set<String> services) throws IOException {
        if (services.isEmpty()) {
            Files.deleteIfExists(file.orElseThrow());
        } else {
            write(file.orElseThrow(), textFor(services, slice));
        }
    }

    /** Compose would reject the file as soon as the operator removes a service. It isn't deleted, because a script may name it. */
    static void empty(Path file, ComposeProgram compose) throws IOException {
        write(file, compose.isPlugin() ? EMPTIED : EMPTIED_FOR_COMPOSE_1);
    }

    private static void write(Path file, String text) throws IOException {
        DurableFiles.writeAtomically(file, text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }
}
