package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import dev.coordinator.command.Risk;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * IP address that moves with its group. The guard removes it when all processes of the group have ended. In case that fails, a
 * unit runs the script {@code floating-ip}, which keeps giving it a lifetime that ends with the lease.
 */
public final class FloatingAddress implements GroupMember {

    public static final String SCRIPT = "floating-ip";

    /** With a shorter lease, each election among the nodes would remove the address. */
    public static final Duration MIN_TTL = Duration.ofSeconds(3);

    static final String UNIT_PREFIX = "coordinator-ip-";

    private static final Pattern FORM = Pattern.compile("([\\p{XDigit}.:]+)(?:/(\\d{1,3}))?(?:@(\\w[\\w.-]{0,14}))?");

    private final InetAddress address;
    private final int prefix;
    private final Path root;
    private final HostCommands commands;

    /** Of its unit, at the last look. */
    private final AtomicInteger restarts = new AtomicInteger();

    /** Given, or found by the first inspection. {@code install} stores it, because a link that is down may lose its addresses. */
    private volatile Optional<String> device;

    /** @throws UsageException unless the text has the form {@code ADDRESS[/PREFIX][@DEVICE]} */
    public FloatingAddress(String text, Path root, HostCommands commands) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || !InetAddresses.isInetAddress(parts.group(1))) {
            throw new UsageException("--floating-ip must be an address such as 192.0.2.10/24, 2001:db8::10/64 or"
                    + " 192.0.2.10/24@eth1, not '" + SanitizedText.of(text) + "'.");
        }
        this.address = InetAddresses.forString(parts.group(1));
        int bits = HostAddress.bitsOf(address);
        this.prefix = parts.group(2) == null ? bits : Integer.parseInt(parts.group(2));
        this.device = Optional.ofNullable(parts.group(3));
        this.root = root;
        this.commands = commands;
        if (prefix < 1 || prefix > bits) {
            throw new UsageException("--floating-ip: the prefix must be 1 to " + bits + ", not " + prefix + ".");
        }
        if (address.isAnyLocalAddress()
                || address.isLoopbackAddress()
                || address.isMulticastAddress()
                || namesWholeNetwork(prefix)) {
            throw new UsageException("--floating-ip must be an address for one host of a network, not " + text + ".");
        }
    }

    /** The first and the last address of a network of IPv4. */
    private boolean namesWholeNetwork(int networkPrefix) {
        int hostBits = -1 >>> networkPrefix;
        int host = InetAddresses.toBigInteger(address).intValue() & hostBits;
        return address instanceof Inet4Address && networkPrefix < 31 && (host == 0 || host == hostBits);
    }

    public InetAddress address() {
        return address;
    }

    @Override
    public String subject() {
        return InetAddresses.toAddrString(address);
    }

    @Override
    public String name() {
        return subject();
    }

    @Override
    public List<String> options() {
        return List.of("--floating-ip=" + subject() + "/" + prefix
                + device.map(name -> "@" + name).orElse(""));
    }

    private String unit() {
        return UNIT_PREFIX + subject() + ".service";
    }

    @Override
    public MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException {
        if (commands.find("ip").isEmpty()) {
            throw new UnsafeServiceException("A floating address needs the command ip", "Install iproute2");
        }
        if (device.isEmpty()) {
            device = Optional.of(findDevice());
        }
        if (!Files.exists(deviceFolder())) {
            throw new UnsafeServiceException(
                    "This host has no network device " + device() + " for " + subject(), "See: ip link");
        }
        String definition =
                """
                [Unit]
                Description=Floating address %1$s
                # A member that belongs early in the boot can then be ordered after it.
                DefaultDependencies=no

                [Service]
                Type=notify
                NotifyAccess=all
                ExecStart=/bin/bash -p %3$s --keep %1$s/%2$d %4$s
                SyslogIdentifier=floating-ip
                # It has nothing to clean up: the guard removes the address.
                KillMode=mixed
                Restart=always

                """.formatted(subject(), prefix, ManagedService.RUNTIME_FOLDERS + group.key() + "/" + SCRIPT, device());
        return new MemberPlan(
                this, List.of(GatedUnit.provided(unit(), subject(), definition, cgroups)), Duration.ofSeconds(1));
    }

    private String findDevice() throws IOException {
        List<HostAddress> own = HostAddress.all(commands).stream()
                .filter(each -> !each.isFloating() && !each.address().isLoopbackAddress())
                .toList();
        List<HostAddress> matching =
                own.stream().filter(this::sharesNetworkWith).toList();
        String remedy = "Check the address, or name its device, as in " + subject() + "/" + prefix + "@eth1";
        if (matching.isEmpty() && isAddedByOthers()) {
            throw new UnsafeServiceException(subject() + " is the only address of this host in its network", remedy);
        }
        if (matching.stream().map(HostAddress::device).distinct().count() != 1) {
            throw new UnsafeServiceException(
                    subject() + " is in " + (matching.isEmpty() ? "no network" : "several networks")
                            + " of this host, which has "
                            + own.stream()
                                    .filter(each -> !each.address().isLinkLocalAddress())
                                    .map(HostAddress::describe)
                                    .collect(Collectors.joining(", ")),
                    remedy);
        }
        HostAddress network = matching.getFirst();
        if (hasOtherPrefixThan(matching)) {
            throw new UnsafeServiceException(otherPrefixText(network), "Use " + subject() + "/" + network.prefix());
        }
        return network.device();
    }

    private boolean sharesNetworkWith(HostAddress other) {
        return !other.isFloating()
                && other.networkContains(address)
                && !other.address().equals(address);
    }

    private boolean hasOtherPrefixThan(List<HostAddress> networks) {
        return prefix != HostAddress.bitsOf(address) && networks.stream().noneMatch(each -> each.prefix() == prefix);
    }

    private String otherPrefixText(HostAddress network) {
        return subject() + "/" + prefix + " has another prefix than this host's " + network.describe();
    }

    private List<HostAddress> ownAddressesInNetwork() throws IOException {
        return HostAddress.all(commands).stream()
                .filter(each -> each.device().equals(device()) && sharesNetworkWith(each))
                .toList();
    }

    /**
     * For {@code install}, after an inspection.
     *
     * @throws UnsafeServiceException if it is the first or last address of the device's network, whatever its own prefix is
     */
    public void requireUsableInNetwork() throws IOException {
        for (HostAddress network : ownAddressesInNetwork()) {
            if (namesWholeNetwork(network.prefix())) {
                throw new UnsafeServiceException(
                        subject() + " is the network or broadcast address of " + network.describe(),
                        "Choose an address for one host");
            }
        }
    }

    /** With a named device, another prefix is accepted. It does no harm, because the script adds no route then. */
    @Override
    public List<String> warnings() throws IOException {
        List<HostAddress> networks = ownAddressesInNetwork();
        if (networks.isEmpty() || !hasOtherPrefixThan(networks)) {
            return List.of();
        }
        return List.of(otherPrefixText(networks.getFirst()) + ". The prefix of the host applies.");
    }

    /** Call it after an inspection. */
    public String device() {
        return device.orElseThrow();
    }

    private Path deviceFolder() {
        return root.resolve("sys/class/net").resolve(device());
    }

    /** Call it after an inspection. It starts no process. A state that can't be read counts as up. */
    public boolean isLinkDown() {
        try {
            return List.of("down", "lowerlayerdown", "notpresent")
                    .contains(Files.readString(deviceFolder().resolve("operstate"))
                            .strip());
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    /** Whether the script has long been unable to add it although the link is up. It starts no process. */
    public boolean isWaiting(ManagedService group) {
        return Files.exists(root.resolve(ManagedService.RUNTIME_FOLDERS.substring(1))
                .resolve(group.key())
                .resolve(subject() + ".waits"));
    }

    /** What its inspection and its doubt depend on. Call it after an inspection. It starts no process. */
    String situation() {
        try {
            // Something else can add it beside ours, with another prefix or on another device.
            List<String> places = NetworkInterface.networkInterfaces()
                    .flatMap(each -> each.getInterfaceAddresses().stream()
                            .filter(present -> present.getAddress().equals(address))
                            .map(present -> each.getName() + "/" + present.getNetworkPrefixLength()))
                    .toList();
            return commands.find("ip") + " " + Files.exists(deviceFolder()) + " " + places;
        } catch (SocketException deviceIsChanging) {
            return "unknown";
        }
    }

    private boolean isAddedByOthers() throws IOException {
        return HostAddress.all(commands).stream()
                .anyMatch(each -> each.address().equals(address) && !each.isFloating());
    }

    /** Whether a packet for it would go straight to a neighbour. */
    public boolean isOnLink() throws IOException {
        List<HostAddress> all = HostAddress.all(commands);
        return all.stream().noneMatch(each -> each.address().equals(address))
                && all.stream().anyMatch(each -> each.networkContains(address));
    }

    /** The risk that something else has the address or would take it, as this clause says. */
    public Risk riskOfUseBy(String holder) {
        return new Risk(
                "address-in-use=" + subject(),
                holder + ", so two hosts can have that address",
                "Remove it there first, as with 'systemctl disable --now keepalived'");
    }

    @Override
    public List<Risk> risks() throws IOException {
        if (isAddedByOthers()) {
            return List.of(riskOfUseBy("This host has " + subject() + " outside the lease"));
        }
        return isManagedByKeepalived()
                ? List.of(riskOfUseBy("keepalived on this host manages " + subject() + " too"))
                : List.of();
    }

    /** A keepalived in the state BACKUP doesn't have the address yet. */
    private boolean isManagedByKeepalived() throws IOException {
        Path config = root.resolve("etc/keepalived/keepalived.conf");
        if (!Files.isRegularFile(config)
                || !Splitter.onPattern("[\\s/{}]")
                        .splitToList(Files.readString(config, StandardCharsets.ISO_8859_1)
                                .replaceAll("[#!].*", ""))
                        .contains(subject())) {
            return false;
        }
        UnitProperties unit = UnitProperties.of(commands, "keepalived.service", "ActiveState,UnitFileState");
        return unit.is("ActiveState", "active") || unit.is("UnitFileState", "enabled");
    }

    @Override
    public Optional<String> doubt() throws IOException {
        return isAddedByOthers()
                ? Optional.of("this host has " + subject() + " outside the lease, so it would stay here after a move."
                        + " Stop what has added it, such as keepalived")
                : Optional.empty();
    }

    @Override
    public void start(MemberPlan plan, boolean isLast) throws IOException {
        restarts.set(Integer.MAX_VALUE);
        new UnitControl(unit(), commands).start();
    }

    @Override
    public ServiceState state() throws IOException {
        UnitProperties now = new UnitControl(unit(), commands).properties();
        // The script never ends by itself, so each restart follows a crash.
        int crashes = Math.max(0, now.count("NRestarts") - restarts.getAndSet(now.count("NRestarts")));
        List<PartRuns.PartRunEnd> ended =
                Collections.nCopies(crashes, new PartRuns.PartRunEnd(Duration.ZERO, Optional.of("an unknown status")));
        return UnitControl.stateBy(now)
                .with(
                        List.of(),
                        List.of(new PartRuns(
                                name(),
                                subject(),
                                PartRuns.PartRole.WHOLE,
                                ended,
                                Duration.ZERO,
                                PartRuns.Restarts.PACED)));
    }
}
