package dev.coordinator.host.install;

import dev.coordinator.command.UsageException;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.host.service.EngineContainer;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/** The groups that {@code install} has set up on this host, read back from their settings. */
final class InstalledGroups {

    /** With this option, the unit of a group gets the place of its crontab. */
    static final String CRONTAB_OPTION = "--crontab=";

    static final String USER_OPTION = "--crontab-user=";

    private final HostPlan host;
    private final List<ManagedService> groups = new ArrayList<>();

    InstalledGroups(Path root, HostCommands commands) throws IOException {
        host = new HostPlan(root, commands);
        for (String file : host.list(HostUnit.UnitKind.SERVICE.folder(), "*.env")) {
            String text = host.read(file).orElse("");
            String[] words = UnitSettings.wordsOf(text, HostUnit.UnitKind.SERVICE.optionsVariable()).stream()
                    .filter(word -> ServiceOptions.NAMES.stream().anyMatch(name -> word.startsWith(name + "=")))
                    .toArray(String[]::new);
            try {
                CommandLine.populateCommand(new ServiceOptions(), words)
                        .service(root, commands)
                        .map(group -> group.inPool(UnitSettings.valueOf(text, UnitSettings.POOL)))
                        .filter(group -> HostUnit.of(group).settingsFile().equals(file))
                        .ifPresent(groups::add);
            } catch (UsageException | CommandLine.ParameterException editedByHand) {
                // Its own unit reports that, and install must be able to replace the file.
            }
        }
    }

    List<ManagedService> all() {
        return groups;
    }

    Optional<ManagedService> inPool(String pool) {
        return groups.stream().filter(group -> group.pool().equals(pool)).findFirst();
    }

    /** Returns its crontab, as the unit that would run that on its own. */
    Optional<HostUnit> crontabOf(ManagedService group) throws IOException {
        return UnitSettings.optionIn(host.optionsOf(HostUnit.of(group)), CRONTAB_OPTION)
                .map(file -> HostUnit.ofCrontab(Path.of(file)));
    }

    Optional<ManagedService> withCrontab(HostUnit crontab) throws IOException {
        for (ManagedService group : groups) {
            if (crontabOf(group).equals(Optional.of(crontab))) {
                return Optional.of(group);
            }
        }
        return Optional.empty();
    }

    /** Refuses a crontab that belongs to a group, unless that is among the given ones. */
    void requireNoOwnerOf(HostUnit crontab, List<ManagedService> except) throws IOException {
        Optional<ManagedService> owner = withCrontab(crontab).filter(group -> !except.contains(group));
        if (owner.isPresent()) {
            throw new UsageException("The crontab " + crontab.name() + " is a member of the group in the pool "
                    + owner.get().pool() + ". To take it out, run 'coordctl install' with the other members.");
        }
    }

    /**
     * Returns the installations that the wanted one replaces. After an interrupted change there may be two.
     *
     * @throws UsageException if it would take a member, or the files, of another group
     */
    List<ManagedService> replacedBy(ManagedService wanted) {
        List<ManagedService> replaced = new ArrayList<>();
        for (ManagedService group : groups) {
            Optional<String> shared = sharedMember(group, wanted);
            // A single service may change its pool. For a group, a forgotten --pool is more likely, and would make a
            // second primary.
            boolean isSame = group.pool().equals(wanted.pool())
                    || (group.key().equals(wanted.key())
                            && wanted.members().size() == 1
                            && group.subjects().equals(wanted.subjects()));
            if (shared.isPresent() && !isSame) {
                throw taken(shared.get(), group);
            }
            if (shared.isPresent()) {
                replaced.add(group);
            } else if (group.key().equals(wanted.key()) || group.pool().equals(wanted.pool())) {
                throw new UsageException(
                        "This host is already in the pool " + group.pool() + ", with " + group.subject()
                                + ". To add a member, name all of them. For a separate lease, choose another --pool."
                                + " To replace all members, first run: coordctl uninstall --pool " + group.pool());
            }
        }
        return replaced;
    }

    /** The name of a slice has only the last part of a folder. */
    void requireOwnSlice(ComposeProject project) {
        for (ManagedService group : groups) {
            for (GroupMember other : group.members()) {
                if (other.slice().equals(project.slice()) && !other.subject().equals(project.subject())) {
                    throw new UsageException("This host has installed " + other.subject() + ", whose gate "
                            + project.slice().orElseThrow() + " would also be that of " + project.subject()
                            + ": a gate is named after the last part of the folder. Rename the folder, and keep the name"
                            + " of the project with COMPOSE_PROJECT_NAME in its file .env.");
                }
            }
        }
    }

    /** The guard of a container that is installed alone would keep stopping it. */
    void requireNoContainerOf(ComposeProject project) throws IOException {
        for (ManagedService group : groups) {
            for (EngineContainer container : group.members(EngineContainer.class)) {
                if (project.containers().contains(container.name())) {
                    throw new UsageException(
                            "This host has installed " + container.subject() + " of " + project.subject()
                                    + " alone. First run this on all hosts: coordctl uninstall --pool " + group.pool());
                }
            }
        }
    }

    static UsageException taken(String member, ManagedService owner) {
        return new UsageException("This host has installed " + member + " in the pool " + owner.pool()
                + ". To change that group, give --pool " + owner.pool()
                + " and all its members. To remove it: coordctl uninstall --pool " + owner.pool());
    }

    /**
     * Returns the installation with exactly these members, or else the named group itself, whose gate may be left.
     *
     * @throws UsageException if they are only a part of a group
     */
    ManagedService withMembersOf(ManagedService named) {
        for (ManagedService group : groups) {
            if (Set.copyOf(group.subjects()).equals(Set.copyOf(named.subjects()))) {
                return group;
            }
            if (sharedMember(group, named).isPresent() || group.key().equals(named.key())) {
                throw new UsageException("This host has installed " + group.subject()
                        + ". To remove one member, run 'coordctl install' with the others. To remove all: coordctl uninstall --pool "
                        + group.pool());
            }
        }
        return named;
    }

    private static Optional<String> sharedMember(ManagedService one, ManagedService other) {
        return one.subjects().stream().filter(other.subjects()::contains).findFirst();
    }
}
