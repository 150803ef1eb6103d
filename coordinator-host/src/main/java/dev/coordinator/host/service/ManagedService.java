package dev.coordinator.host.service;

import static java.util.Objects.requireNonNull;

import dev.coordinator.command.Risk;
import dev.coordinator.common.work.ReportedWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Group of addresses, units and containers under one lease. A single service or container is a group of one. */
public final class ManagedService {

    public static final String RUNTIME_FOLDERS = "/run/coordctl-service/";

    public static final String DECLARATIONS_SUFFIX = ".accepted";

    /** The start of the declaration that the group loses its crontab. */
    public static final String DROPPED_CRONTAB = "dropped-crontab=";

    private final String pool;
    private final List<GroupMember> members;
    private final Path root;
    private final HostCommands commands;
    private final boolean hasCrontab;

    /** It doesn't change until the next boot. */
    private volatile Optional<CgroupTree> knownCgroups = Optional.empty();

    /** @param members in the order of their start, so the addresses come first */
    public ManagedService(String pool, List<GroupMember> members, Path root, HostCommands commands) {
        this(pool, members, root, commands, false);
    }

    private ManagedService(
            String pool, List<GroupMember> members, Path root, HostCommands commands, boolean hasCrontab) {
        this.hasCrontab = hasCrontab;
        this.pool = pool;
        this.members = List.copyOf(members);
        this.root = root;
        this.commands = commands;
    }

    /** Returns the same group for a pool, from which a group of several takes the names of its files. */
    public ManagedService inPool(String name) {
        return new ManagedService(name, members, root, commands, hasCrontab);
    }

    /** A crontab needs no gate and no start, so it is only among the {@link #reportedMembers}. */
    public ManagedService withCrontab(boolean has) {
        return new ManagedService(pool, members, root, commands, has);
    }

    /** What all hosts of the pool must have in common. */
    public List<String> reportedMembers() {
        return hasCrontab
                ? Stream.concat(subjects().stream(), Stream.of("a crontab")).toList()
                : subjects();
    }

    public String pool() {
        return pool;
    }

    public List<GroupMember> members() {
        return members;
    }

    public <M extends GroupMember> List<M> members(Class<M> kind) {
        return members.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public List<String> subjects() {
        return members.stream().map(GroupMember::subject).toList();
    }

    /** For people: "mosquitto.service", or "the group (192.0.2.10, nginx.service)". */
    public String subject() {
        return ReportedWork.subjectOf(subjects());
    }

    /** Short name for the default of the pool. It stays the same when an address or a later member is added. */
    public String name() {
        return members.stream()
                .filter(member -> !(member instanceof FloatingAddress))
                .findFirst()
                .orElse(members.getFirst())
                .name();
    }

    /** Tells it apart from all other groups of the host, in the names of units and files. */
    public String key() {
        if (!members(EngineContainer.class).isEmpty()) {
            return name() + ".container";
        }
        return instanceName(isOneService() ? name() : pool);
    }

    /** Replaces what the name of a unit or a file can't contain. */
    public static String instanceName(String text) {
        return text.replace('/', '.').replaceAll("[^\\w.@-]", "_");
    }

    /** Containers mount the folder of their gate, so it doesn't depend on the other members. */
    public ServiceGate gate() {
        return new ServiceGate(members.stream()
                .flatMap(member -> member.slice().stream())
                .findFirst()
                .orElse(isOneService() ? subject() : key()));
    }

    private boolean isOneService() {
        return members.size() == 1 && members.getFirst() instanceof SystemdUnit unit && unit.isService();
    }

    /** The options of {@code coordctl run} that name it. */
    public List<String> options() {
        return members.stream().flatMap(member -> member.options().stream()).toList();
    }

    /**
     * Checks that each member exists, and that a gate and {@code cgroup.kill} can control it.
     *
     * @throws UnsafeServiceException if not
     */
    public ServicePlan inspect() throws IOException {
        CgroupTree cgroups = knownCgroups.isPresent() ? knownCgroups.get() : CgroupTree.of(root, commands);
        knownCgroups = Optional.of(cgroups);
        List<MemberPlan> plans = new ArrayList<>();
        for (GroupMember member : members) {
            plans.add(member.inspect(this, cgroups));
        }
        return new ServicePlan(gate(), plans);
    }

    /**
     * Checks that systemd has loaded the gate of each unit.
     *
     * @throws UnsafeServiceException if not
     */
    public void requireGate(ServicePlan plan) throws IOException {
        for (GatedUnit unit : plan.units()) {
            unit.requireRule(gate(), root, commands);
        }
    }

    /**
     * Stops the members that run, for a host whose coordctl can't begin because the inspection refuses the group.
     *
     * @return a sentence for each member that has run, or can't be stopped
     */
    public List<String> stopUninspected() {
        List<String> results = new ArrayList<>();
        for (GroupMember member : members.reversed()) {
            try {
                if (member.stopUninspected()) {
                    results.add("Stopped " + member.subject() + ", which has run without a lease.");
                }
            } catch (IOException e) {
                results.add("Warning: " + member.subject() + " can't be stopped: " + e.getMessage() + ".");
            }
        }
        return results;
    }

    /** A file by which {@code install} asks the running coordctl to inspect the group at once. */
    public Path inspectionRequest() {
        return path(runtimeFolder() + "inspect");
    }

    /**
     * The files and folders that change with the gate, with the first and the last process of each unit, with the end of a run, and
     * with each request or mark in the runtime folder.
     */
    public List<Path> filesOfState(ServicePlan plan) {
        List<Path> files = new ArrayList<>(List.of(Path.of(gate().lease()), path(runtimeFolder())));
        for (Path cgroup : plan.cgroups()) {
            files.add(cgroup.resolve("cgroup.events"));
            files.add(cgroup.resolve("cgroup.procs"));
            // The kernel doesn't tell the watch of a file that its cgroup was removed.
            files.add(requireNonNull(cgroup.getParent()));
        }
        return files;
    }

    /** It exists at least while the unit of coordctl runs. */
    String runtimeFolder() {
        return RUNTIME_FOLDERS + key() + "/";
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    /** The file with the values of {@code --accept}, one in a line. It isn't among the settings, so a change needs no restart. */
    public String declarationsFile() {
        return "/etc/coordinator/service/" + key() + DECLARATIONS_SUFFIX;
    }

    public List<String> declarations() throws IOException {
        Path file = path(declarationsFile());
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /** Whether the operator has taken the crontab out. A host that only lacks it may be half installed. */
    public boolean hasDroppedCrontab() {
        try {
            return !hasCrontab && declarations().stream().anyMatch(name -> name.startsWith(DROPPED_CRONTAB));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** What {@code install} refuses until it is declared, and a running host reports. It may hang on a network file system. */
    public List<Risk> risks(ServicePlan plan) throws IOException {
        List<Risk> risks = new ArrayList<>();
        TiedUnits.of(plan, commands).forEach(tie -> risks.add(tie.risk()));
        for (GroupMember member : members) {
            risks.addAll(member.risks());
        }
        return risks;
    }

    /** The {@linkplain GroupMember#doubt doubts} of the members. */
    public List<String> doubts() throws IOException {
        List<String> doubts = new ArrayList<>();
        for (GroupMember member : members) {
            member.doubt().ifPresent(doubts::add);
        }
        return doubts;
    }
}
