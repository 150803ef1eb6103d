package dev.coordinator.host.install;

import com.google.common.primitives.Booleans;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.DurationConverter;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.agent.AgentCommand;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.guard.ServiceStopTime;
import dev.coordinator.host.guard.StopTimeBudget;
import dev.coordinator.host.guard.StopTimeBudget.LeaseSettings;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.host.install.Installation.InspectedService;
import dev.coordinator.host.install.Installation.PoolMember;
import dev.coordinator.host.run.CronCommand;
import dev.coordinator.host.run.RunCommand;
import dev.coordinator.host.run.UnitReport;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.TiedUnits;
import dev.coordinator.host.service.UnitProperties;
import dev.coordinator.host.service.UnsafeServiceException;
import dev.coordinator.v1.Instance;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Reader of the command line of {@code install}. It rejects all that the unit would reject, and asks the cluster whether the
 * token fits: a service behind its gate could not start otherwise. It changes nothing.
 */
final class InstallationReader {

    /** A crontab in these places would run on every host, because cron reads it too. */
    private static final List<String> PLACES_OF_CRON = List.of("/etc/crontab", "/etc/cron.d", "/var/spool/cron");

    private static final String COMMAND = "COMMAND";

    /** The units have room for it. */
    private static final Duration USUAL_WAIT_FOR_JOBS = Duration.ofMinutes(10);

    private final CommandContext cluster;
    private final HostCommands commands;
    private final HostPlan host;
    private InstallRequest request;
    private List<String> warnings = List.of();
    private List<Risk> risks = List.of();

    /** @throws UsageException unless the request names exactly one kind of work */
    InstallationReader(CommandContext cluster, HostCommands commands, InstallRequest request) {
        this.cluster = cluster;
        this.commands = commands;
        this.request = request;
        this.host = new HostPlan(cluster.root(), commands);
        int kinds = Booleans.countTrue(
                request.service().isPresent() || request.work().crontab().isPresent(),
                request.work().isAgent());
        if (kinds > 1 || (kinds == 0 && request.others().isEmpty())) {
            throw new UsageException("Give the members of a group (--unit, --floating-ip, --compose, --container,"
                    + " --crontab), or --crontab alone, or --agent, or a command after --.");
        }
        if (request.user().isPresent()
                && request.work().crontab().isEmpty()
                && (request.service().isPresent() || request.work().isAgent())) {
            throw new UsageException("--user is only for a program or a crontab.");
        }
        request.project()
                .validate(request.service()
                        .filter(group -> !group.members(ComposeProject.class).isEmpty())
                        .isPresent());
    }

    Installation read() throws IOException, InterruptedException {
        if (request.work().crontab().isPresent()) {
            requireUnknownToCron(request.work().crontab().get());
        }
        Installation wanted = readWork();
        if (wanted.member().isPresent() && isFirst(wanted)) {
            requireUnusedId(wanted.member().get());
        }
        return wanted;
    }

    /** Rejects the options of a group that are wrong on every host. It needs neither the members nor the cluster. */
    void checkOptions() throws UnsafeServiceException {
        ManagedService group = inItsPool(request.service()
                .orElseThrow(() -> new UsageException(
                        "--check-options is only for a group. For a crontab, use: coordctl cron --check")));
        requireNoEngine(group);
        var _ = leaseFor(group, runArguments(group.pool(), groupOptions(group), () -> "any"));
    }

    /** What {@link #read} has found to warn of. */
    List<String> warnings() {
        return warnings;
    }

    /** Those of a group that no earlier installation has declared. A program or crontab is refused by the command that its unit runs. */
    List<Risk> risks() {
        return risks;
    }

    private boolean isFirst(Installation wanted) throws IOException {
        return host.read(wanted.unit().settingsFile()).isEmpty()
                && new InstalledGroups(cluster.root(), commands)
                        .inPool(wanted.member().orElseThrow().pool())
                        .isEmpty()
                && !UnitProperties.of(commands, wanted.unit().unit(), "ActiveState")
                        .is("ActiveState", "active");
    }

    /** This host would replace the other one, whose work would stop for good. */
    private void requireUnusedId(PoolMember member) {
        Optional<Instance> known;
        try {
            known = cluster.withCluster(client -> PoolQueries.findInstance(client, member.pool(), member.id()));
        } catch (StatusRuntimeException noSuchPool) {
            return;
        }
        if (known.filter(instance -> instance.getLive() && instance.getFresh() && !instance.getLeft())
                .isPresent()) {
            throw new UsageException("Another process checks in as " + member.id() + " in the pool " + member.pool()
                    + ". If two hosts have the same name, give this one its own --id. Otherwise stop that process first."
                    + " If it has just ended, or its host was rebuilt, wait for one lease and try again.");
        }
    }

    private Installation readWork() throws IOException, InterruptedException {
        if (request.service().isPresent()) {
            return service(request.service().get());
        }
        if (request.work().crontab().isPresent()) {
            return crontab(request.work().crontab().get());
        }
        return request.work().isAgent() ? agent() : program();
    }

    private ManagedService inItsPool(ManagedService named) {
        String application = request.application();
        return named.withCrontab(request.work().crontab().isPresent())
                .inPool(request.pool()
                        .orElse(
                                named.name().equals(application)
                                        ? application
                                        : application + "/" + named.name().replaceAll("[^\\w.:-]", "_")));
    }

    private Installation service(ManagedService named) throws IOException, InterruptedException {
        ManagedService group = inItsPool(named);
        String pool = group.pool();
        requireNoEngine(group);
        InstalledGroups installed = new InstalledGroups(cluster.root(), commands);
        for (ComposeProject project : group.members(ComposeProject.class)) {
            installed.requireNoContainerOf(project);
            installed.requireOwnSlice(project);
        }
        ServicePlan plan = inspect(group);
        for (FloatingAddress address : group.members(FloatingAddress.class)) {
            address.requireUsableInNetwork();
        }
        DaemonArguments arguments = runArguments(pool, groupOptions(group), this::hostName);
        boolean givesWay = arguments
                .value("--health-mode")
                .filter("prefer"::equalsIgnoreCase)
                .isPresent();
        if (givesWay) {
            requireRunnable(arguments.value("--health-command").orElse(""));
        }
        Optional<PoolMember> member = memberOf(UnitKind.SERVICE, pool, arguments);
        List<ManagedService> replaced = installed.replacedBy(group);
        LeaseSettings lease = leaseFor(group, arguments);
        EarlierDeclarations earlier = EarlierDeclarations.of(replaced, arguments.value("--on-standby"), host);
        InspectedService inspected = new InspectedService(
                group,
                plan,
                request.project(),
                stopTime(plan, arguments, lease),
                givesWay,
                earlier.and(request.accepted()));
        GroupWarnings findings = new GroupWarnings(cluster, commands, inspected, arguments);
        warnings = findings.collect(request.file(), ownId(arguments), lease, replaced);
        List<Risk> found =
                Stream.concat(findings.risks().stream(), risks.stream()).toList();
        risks = found.stream()
                .filter(risk -> !earlier.names().contains(risk.name()))
                .toList();
        List<String> accepted = earlier.stillNeededFor(found).and(request.accepted());
        return installation(HostUnit.of(group), arguments, member, Optional.of(inspected.declaring(accepted)));
    }

    private List<String> groupOptions(ManagedService group) {
        List<String> options = new ArrayList<>(group.options());
        request.work().crontab().ifPresent(file -> options.add(InstalledGroups.CRONTAB_OPTION + file));
        request.user().ifPresent(user -> options.add(InstalledGroups.USER_OPTION + user));
        return options;
    }

    /** A preference that can't run fails on all hosts alike. The group would run, but never follow its check. */
    private void requireRunnable(String healthCommand) throws IOException {
        try {
            commands.run("sh", "-c", healthCommand);
        } catch (HostCommands.CommandFailedException failure) {
            if (failure.couldNotRun()) {
                throw new UnsafeServiceException(
                        "--health-command can't run: " + failure.errors(), "Correct it, or install its program");
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException slow) {
            // The unit reports a check that fails or hangs.
        }
    }

    /** The failure of another program has the exit status of a failure, not that of a refusal. */
    private static ServicePlan inspect(ManagedService group) throws IOException {
        try {
            return group.inspect();
        } catch (UnsafeServiceException refused) {
            throw refused.getCause() == null ? refused : new IOException(refused.getMessage(), refused);
        }
    }

    private static Duration stopTime(ServicePlan plan, DaemonArguments arguments, LeaseSettings lease) {
        Optional<Duration> stated = arguments.value("--stop-timeout").map(new DurationConverter()::convert);
        try {
            return StopTimeBudget.of(stated, ServiceStopTime.wanted(plan), Optional.of(lease))
                    .stop();
        } catch (IllegalArgumentException reportedByUnit) {
            return Duration.ZERO;
        }
    }

    private static void requireNoEngine(ManagedService group) throws UnsafeServiceException {
        for (String unit : group.subjects()) {
            if (TiedUnits.ENGINE.matcher(unit).matches()) {
                throw new UnsafeServiceException(
                        unit + " is an engine, and its containers outlive it", "Use --container or --compose");
            }
        }
    }

    /** The lease that the group will probably have. The pool may not exist yet. */
    private LeaseSettings leaseFor(ManagedService group, DaemonArguments arguments) {
        Optional<Duration> stated = arguments.value("--lease-ttl").map(new DurationConverter()::convert);
        LeaseSettings lease = LeaseSettings.expected(cluster, group.pool(), Optional.empty())
                .filter(current -> stated.isEmpty() || stated.get().equals(current.ttl()))
                .orElse(LeaseSettings.ofNewPool(stated));
        if (!group.members(FloatingAddress.class).isEmpty() && lease.ttl().compareTo(FloatingAddress.MIN_TTL) < 0) {
            throw new UsageException("--floating-ip needs a lease of at least "
                    + DurationText.write(FloatingAddress.MIN_TTL) + ", not " + DurationText.write(lease.ttl()) + ".");
        }
        return lease;
    }

    private Installation program() throws IOException {
        String pool = request.pool().orElse(request.application());
        HostUnit unit = HostUnit.ofProgram(pool);
        List<String> accepted = EarlierDeclarations.in(host.optionsOf(unit)).and(request.accepted());
        DaemonArguments arguments = runArguments(pool, programOptions(unit, accepted), this::hostName);
        List<String> command = new ArrayList<>(arguments.positional());
        command.set(0, programFile(command.get(0)));
        // The subject of its declarations is the command.
        if (!accepted.equals(request.accepted())
                && !command.equals(
                        UnitSettings.wordsOf(host.read(unit.settingsFile()).orElse(""), COMMAND))) {
            arguments = runArguments(pool, programOptions(unit, request.accepted()), this::hostName);
        }
        Installation program =
                installation(unit, arguments, memberOf(UnitKind.PROGRAM, pool, arguments), Optional.empty());
        program.settings().setWords(COMMAND, command);
        return program;
    }

    /** A program that was installed without {@code --daemons} keeps its daemons, until the user declares them. */
    private List<String> programOptions(HostUnit unit, List<String> accepted) throws IOException {
        List<String> options = new ArrayList<>(declarations(accepted));
        boolean wasUndeclared = host.read(unit.settingsFile()).isPresent() && !hasDaemonsOption(host.optionsOf(unit));
        if (!wasUndeclared && !hasDaemonsOption(request.others())) {
            options.add("--daemons=stop");
        }
        return options;
    }

    private static boolean hasDaemonsOption(List<String> words) {
        return words.stream().takeWhile(word -> !word.equals("--")).anyMatch(word -> word.matches("--daemons(=.*)?"));
    }

    /** The unit has another directory and another PATH than this shell. */
    private String programFile(String program) {
        String name = program.contains("/")
                ? Path.of(program).toAbsolutePath().normalize().toString()
                : program;
        return commands.find(name)
                .orElseThrow(() -> new UsageException("This host has no program " + program
                        + " that systemd could start." + " Give the path of an executable file."));
    }

    private DaemonArguments runArguments(String pool, List<String> ownOptions, Supplier<String> defaultId) {
        List<String> words = new ArrayList<>(List.of("--pool=" + pool));
        if (!request.has("--id")) {
            words.add("--id=" + defaultId.get());
        }
        words.addAll(ownOptions);
        words.addAll(request.others());
        RunCommand run = new RunCommand();
        run.setContext(cluster);
        DaemonArguments arguments = DaemonArguments.parse(new CommandLine(run).setStopAtPositional(true), words);
        arguments.requireNone("--state-dir", "--stdin");
        cluster.printToStandardError(run::validate);
        risks = run.risksOfJobs();
        return arguments;
    }

    private static List<String> declarations(List<String> accepted) {
        return accepted.stream().map(name -> EarlierDeclarations.OPTION + name).toList();
    }

    private Optional<PoolMember> memberOf(UnitKind kind, String pool, DaemonArguments arguments) {
        if (!isPermitted(pool)) {
            throw new UsageException("The token of " + request.application() + " may not use the pool " + pool
                    + ". Choose another pool, or allow it with: coordctl setup FOLDER --app '" + request.application()
                    + "=POOLS' --push");
        }
        SharedPool.requireOneKind(
                kind,
                pool,
                cluster.withCluster(client -> PoolQueries.unlessMissing(() -> PoolQueries.instances(client, pool))
                        .orElse(List.of())));
        return Optional.of(new PoolMember(pool, arguments.value("--id").orElseGet(this::hostName)));
    }

    private Installation crontab(Path crontab) throws IOException, InterruptedException {
        HostUnit unit = HostUnit.ofCrontab(crontab);
        CrontabChoice choice = new CrontabChoice(cluster::ask, new InstalledGroups(cluster.root(), commands));
        Optional<ManagedService> group = request.pool().map(choice::groupIn);
        List<String> words = new ArrayList<>(request.others());
        if (group.isEmpty() && !request.has("--pool-prefix")) {
            Optional<String> installed = UnitSettings.optionIn(host.optionsOf(unit), UnitSettings.PREFIX_OPTION);
            String pool = installed.orElseGet(() -> defaultPoolOf(unit));
            group = installed.isPresent() ? Optional.empty() : choice.groupFor(unit, pool);
            words.add(UnitSettings.PREFIX_OPTION + pool);
        }
        if (group.isPresent()) {
            request = request.addedTo(
                    group.get(),
                    host.read(HostUnit.of(group.get()).settingsFile()).orElseThrow());
            return service(group.get());
        }
        words.addAll(declarations(EarlierDeclarations.in(host.optionsOf(unit)).and(request.accepted())));
        words.addAll(List.of("--check", "--", crontab.toString()));
        CronCommand check = new CronCommand();
        check.setContext(cluster);
        DaemonArguments arguments = DaemonArguments.parse(new CommandLine(check), words);
        arguments.requireNone("--state-dir", "--wait-for-jobs");
        cluster.printToStandardError(check::validate);
        Optional<PoolMember> member =
                memberOf(UnitKind.CRONTAB, arguments.value("--pool-prefix").orElseThrow(), arguments);
        Installation wanted = installation(unit, arguments, member, Optional.empty());
        if (isFirst(wanted)) {
            check.requireOwnPrefix();
        }
        return wanted;
    }

    private String defaultPoolOf(HostUnit crontab) {
        String name = crontab.name().replace('@', '_');
        return (isPermitted("cron/" + name) ? "cron" : request.application()) + "/" + name;
    }

    private static void requireUnknownToCron(Path crontab) throws IOException {
        Path real = Files.exists(crontab) ? crontab.toRealPath() : crontab;
        if (PLACES_OF_CRON.stream().anyMatch(real::startsWith)) {
            throw new UsageException("cron also runs " + real + ", on every host. Move it to another folder first.");
        }
    }

    private Installation agent() throws IOException {
        List<String> words = new ArrayList<>(request.others());
        request.pool().ifPresent(pool -> words.add("--pool=" + pool));
        DaemonArguments arguments = DaemonArguments.parse(new CommandLine(new AgentCommand()), words);
        arguments.requireNone("--sockets");
        var _ = isPermitted(request.application()); // Any response shows that the cluster knows the token.
        return installation(HostUnit.AGENT, arguments, Optional.empty(), Optional.empty());
    }

    private Installation installation(
            HostUnit unit, DaemonArguments arguments, Optional<PoolMember> member, Optional<InspectedService> service)
            throws IOException {
        UnitSettings settings = new UnitSettings().set(ConnectionFile.VARIABLE, unit.connectionFile());
        boolean isRun = unit.kind() == UnitKind.SERVICE || unit.kind() == UnitKind.PROGRAM;
        if (isRun) {
            settings.set(UnitSettings.POOL, member.orElseThrow().pool());
            ownId(arguments).ifPresent(id -> settings.set(UnitSettings.INSTANCE, id));
        }
        if (unit.kind() == UnitKind.PROGRAM) {
            settings.set(UnitReport.INSTALLED_VARIABLE, "1");
        }
        Stream.of("COORDINATOR_SITE", "JAVA_HOME")
                .filter(name -> !request.variables().apply(name).isEmpty())
                .forEach(name -> settings.set(name, request.variables().apply(name)));
        List<String> options = new ArrayList<>(
                isRun ? arguments.optionsBesideMembers("--id", "--crontab") : arguments.optionsExcept("--check"));
        if (isRun && request.work().crontab().isPresent()) {
            options.add(InstalledGroups.CRONTAB_OPTION
                    + HostUnit.ofCrontab(request.work().crontab().get()).base());
        }
        // Another order of the same options must not restart the unit.
        options.sort(Comparator.comparingInt(host.optionsOf(unit)::indexOf));
        service.ifPresent(group -> options.addAll(0, group.service().options()));
        settings.setWords(unit.kind().optionsVariable(), options);
        return new Installation(
                unit,
                request.connection(),
                settings,
                request.user().filter(_ -> service.isEmpty()).orElse(unit.kind().user()),
                member,
                service,
                request.work().crontab(),
                beyondDefault(arguments, "--stop-timeout")
                        .plus(beyondDefault(arguments, "--hook-timeout"))
                        .plus(beyond(USUAL_WAIT_FOR_JOBS, arguments, "--wait-for-jobs")));
    }

    /** Both timeouts have the same default. */
    private static Duration beyondDefault(DaemonArguments arguments, String timeout) {
        return beyond(StopTimeBudget.DEFAULT, arguments, timeout);
    }

    private static Duration beyond(Duration usual, DaemonArguments arguments, String timeout) {
        return arguments
                .value(timeout)
                .map(text -> new DurationConverter().convert(text).minus(usual))
                .filter(extra -> !extra.isNegative())
                .orElse(Duration.ZERO);
    }

    /** Fails if the cluster doesn't respond, or doesn't know the token. */
    private boolean isPermitted(String pool) {
        try {
            cluster.withCluster(client -> PoolQueries.fetch(client, pool));
            return true;
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code == Status.Code.NOT_FOUND || code == Status.Code.PERMISSION_DENIED) {
                return code == Status.Code.NOT_FOUND;
            }
            throw e;
        }
    }

    private Optional<String> ownId(DaemonArguments arguments) {
        return arguments.value("--id").filter(id -> !id.equals(hostName()));
    }

    private String hostName() {
        return cluster.kernelHostName()
                .orElseThrow(() ->
                        new UsageException("The name of this host can't be read. Give each host a different --id."));
    }
}
