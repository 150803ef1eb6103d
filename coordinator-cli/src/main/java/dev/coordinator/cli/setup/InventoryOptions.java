package dev.coordinator.cli.setup;

import com.google.common.base.Splitter;
import dev.coordinator.cli.certs.AccessTokens;
import dev.coordinator.cli.setup.Inventory.CallerKind;
import dev.coordinator.cli.setup.Inventory.InventoryCaller;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.command.UsageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of {@code coordctl setup} that add nodes and callers to an {@link Inventory}, or remove them. */
final class InventoryOptions {

    static final String FIRST_OPERATOR = "admin";

    private static final int MAX_NODES = 9;
    private static final String ALL_CALLERS = "*";
    static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern YAML_WORD = Pattern.compile("(?i)true|yes|on|false|no|off|none|null");
    private static final Pattern POOLS = Pattern.compile("[A-Za-z0-9._:/*-]{1,253}");
    private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();
    private static final List<String> ALL_POOLS = List.of("*");

    @Mixin
    private final NodeOptions nodes = new NodeOptions();

    @Option(
            names = "--app",
            paramLabel = "NAME[=POOL,...]",
            order = 2,
            description = "Add an application, or change its pools. It may check in to these pools and read them;"
                    + " by default NAME and NAME/*. May be repeated.")
    private List<String> applications = List.of();

    @Option(
            names = "--operator",
            paramLabel = "NAME",
            order = 3,
            description = "Add a person who may administer the cluster. Default for a new cluster: " + FIRST_OPERATOR
                    + ". May be repeated.")
    private List<String> operators = List.of();

    @Option(
            names = "--reader",
            paramLabel = "NAME",
            order = 4,
            description = "Add a caller that may only read all pools and the metrics. May be repeated.")
    private List<String> readers = List.of();

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            order = 4,
            description = "Add a caller that may only save backups. May be repeated.")
    private List<String> backupSavers = List.of();

    @Option(
            names = "--new-token",
            paramLabel = "NAME",
            order = 5,
            description = "Give a caller a new token, or all callers with '*'. The old one stays valid until"
                    + " --end-old-token. May be repeated.")
    private List<String> withNewToken = List.of();

    @Option(
            names = "--end-old-token",
            paramLabel = "NAME",
            order = 5,
            description =
                    "Revoke the token that --new-token has replaced, also of all callers with '*'. May be repeated.")
    private List<String> withEndedToken = List.of();

    @Option(
            names = "--remove",
            paramLabel = "NAME",
            order = 5,
            description =
                    "Remove a node, a caller or an alias. To revoke a leaked token at once, remove and add its caller in one command."
                            + " May be repeated.")
    private List<String> removed = List.of();

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            order = 33,
            description = "The cluster's id, if it was restored without --restore, or for --rebuild.")
    private @Nullable String clusterId;

    /**
     * Returns the inventory with these changes, in the same revision. What it has already stays as it is.
     *
     * @param removedEarlier names that it is no mistake to remove again
     * @throws UsageException if an option is invalid, or contradicts the inventory
     */
    Inventory applyTo(Inventory before, Optional<String> restoredId, Set<String> removedEarlier) {
        Map<String, InventoryNode> newNodes = new LinkedHashMap<>();
        Map<String, InventoryCaller> newCallers = new LinkedHashMap<>();
        before.nodes().forEach(node -> newNodes.put(node.name(), node));
        before.callers().forEach(caller -> newCallers.put(caller.name(), caller));
        Set<String> aliases = new LinkedHashSet<>(before.allAliases());
        for (String name : split(removed)) {
            boolean isKnown = (newNodes.remove(name) != null)
                    || (newCallers.remove(name) != null)
                    || aliases.removeIf(alias -> alias.equals(name) || alias.endsWith("=" + name));
            aliases.removeIf(alias -> alias.startsWith(name + "="));
            if (!isKnown && !removedEarlier.contains(name)) {
                throw new UsageException("--remove: there is no node or caller '" + name + "'.");
            }
        }
        nodes.applyTo(before, newNodes);
        nodes.addAliases(aliases, newNodes);
        List<String> people = before.isEmpty() && operators.isEmpty() ? List.of(FIRST_OPERATOR) : split(operators);
        people.forEach(
                name -> addCaller("--operator", name, CallerKind.OPERATOR, Optional.empty(), before, newCallers));
        applications.forEach(text -> addApplications(text, before, newCallers));
        split(readers)
                .forEach(name -> addCaller("--reader", name, CallerKind.READER, Optional.empty(), before, newCallers));
        split(backupSavers)
                .forEach(name -> addCaller("--backup", name, CallerKind.BACKUP, Optional.empty(), before, newCallers));
        replaceTokens(before, newCallers);
        requireComplete(newNodes, newCallers);
        if (clusterId != null && !clusterId.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new UsageException(
                    "--cluster-id must be the id that `coordctl status` shows, not '" + clusterId + "'.");
        }
        if (clusterId != null && restoredId.isPresent()) {
            throw new UsageException("--restore creates the cluster's id. Leave out --cluster-id.");
        }
        return before.with(
                restoredId.orElse(clusterId == null ? before.clusterId() : clusterId),
                List.copyOf(newNodes.values()),
                List.copyOf(newCallers.values()),
                List.copyOf(aliases));
    }

    /** A caller gets no third token, so that it is safe to repeat a command whose push has failed. */
    private void replaceTokens(Inventory before, Map<String, InventoryCaller> callers) {
        Set<String> inUse = before.tokenIds();
        List<String> ended = callersNamed("--end-old-token", withEndedToken, callers);
        for (String name : callersNamed("--new-token", withNewToken, callers)) {
            if (ended.contains(name)) {
                throw new UsageException("--new-token and --end-old-token both name " + name + ". Hand out its new"
                        + " connection file between the two.");
            }
            callers.computeIfPresent(
                    name,
                    (_, caller) -> caller.oldToken() == null && inUse.contains(AccessTokens.id(caller.token()))
                            ? caller.withTokens(AccessTokens.create(), caller.token())
                            : caller);
        }
        ended.forEach(name -> callers.computeIfPresent(name, (_, caller) -> caller.withTokens(caller.token(), null)));
    }

    private static List<String> callersNamed(String option, List<String> values, Map<String, InventoryCaller> callers) {
        List<String> names = split(values);
        for (String name : names) {
            if (!name.equals(ALL_CALLERS) && !callers.containsKey(name)) {
                throw new UsageException(option + ": there is no caller '" + name + "'.");
            }
        }
        return names.contains(ALL_CALLERS) ? List.copyOf(callers.keySet()) : names;
    }

    boolean namesClusterId() {
        return clusterId != null;
    }

    /** What is allowed, but probably not meant. */
    List<String> warnings(Inventory before, Inventory after) {
        List<String> warnings = new ArrayList<>(nodes.warnings(before, after));
        List<String> asked = split(withNewToken);
        for (InventoryCaller caller : after.callers()) {
            if ((asked.contains(ALL_CALLERS) || asked.contains(caller.name()))
                    && before.caller(caller.name()).filter(caller::equals).isPresent()) {
                warnings.add(
                        "Warning: " + caller.name() + " has got NO further token, because its last replacement is not"
                                + " finished. For another one, first use --end-old-token " + caller.name() + ".");
            }
        }
        return warnings;
    }

    private static void requireComplete(Map<String, InventoryNode> nodes, Map<String, InventoryCaller> callers) {
        if (nodes.isEmpty()) {
            throw new UsageException("A cluster needs nodes, for example: --node 10.0.0.1,10.0.0.2,10.0.0.3");
        }
        if (nodes.size() > MAX_NODES) {
            throw new UsageException("A cluster has at most " + MAX_NODES + " nodes, not " + nodes.size() + ".");
        }
        if (callers.values().stream().noneMatch(caller -> caller.kind() == CallerKind.OPERATOR)) {
            throw new UsageException("No operator would remain. Add one with --operator NAME.");
        }
        for (String name : nodes.keySet()) {
            if (callers.containsKey(name)) {
                throw new UsageException("'" + name + "' can't be the name of both a node and a caller.");
            }
        }
    }

    /** Adds {@code NAME=POOL,...}, or each of {@code NAME,...}. */
    private static void addApplications(String text, Inventory before, Map<String, InventoryCaller> callers) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            COMMAS.split(text)
                    .forEach(name ->
                            addCaller("--app", name, CallerKind.APPLICATION, Optional.empty(), before, callers));
            return;
        }
        List<String> pools = COMMAS.splitToList(text.substring(equals + 1));
        if (pools.isEmpty() || !pools.stream().allMatch(POOLS.asMatchPredicate())) {
            throw new UsageException("--app " + text + ": after '=' come names of pools, separated by commas. Each has"
                    + " 1 to 253 characters of [A-Za-z0-9._:/-], or * for any characters.");
        }
        addCaller(
                "--app",
                text.substring(0, equals).strip(),
                CallerKind.APPLICATION,
                Optional.of(pools),
                before,
                callers);
    }

    /** A caller that exists keeps its token. It keeps its pools unless others are given, also if it was just removed. */
    private static void addCaller(
            String option,
            String given,
            CallerKind kind,
            Optional<List<String>> pools,
            Inventory before,
            Map<String, InventoryCaller> callers) {
        String name = name(option, given);
        if (YAML_WORD.matcher(name).matches()) {
            throw new UsageException(option + ": '" + name + "' can't be the name of a caller, because an access file"
                    + " would take it for yes or no.");
        }
        InventoryCaller existing = callers.get(name);
        if (existing != null && existing.kind() != kind) {
            throw new UsageException(option + " " + name + ": a caller of another kind has this name.");
        }
        InventoryCaller known = existing == null ? before.caller(name).orElse(null) : existing;
        List<String> usual = kind == CallerKind.APPLICATION ? List.of(name, name + "/*") : ALL_POOLS;
        List<String> allowed = pools.orElse(known != null && known.kind() == kind ? known.pools() : usual);
        callers.put(
                name,
                existing == null
                        ? new InventoryCaller(name, kind, allowed, AccessTokens.create(), null)
                        : new InventoryCaller(name, kind, allowed, existing.token(), existing.oldToken()));
    }

    static String name(String option, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException(option + ": '" + name + "' is not a valid name. Use 1 to 63 characters of"
                    + " [A-Za-z0-9._-], beginning with a letter or digit.");
        }
        return name;
    }

    static List<String> split(List<String> values) {
        List<String> all = new ArrayList<>();
        values.forEach(value -> COMMAS.split(value).forEach(all::add));
        return all;
    }
}
