package dev.coordinator.server.simulation;

import dev.coordinator.lease.SitePreference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/** Instance over all its processes: usually one client at a time, rarely two, sometimes none. */
final class SimulatedMember {

    private final String pool;
    private final String id;
    private final int priority;
    private final Kind kind;
    private final Optional<StateFile> file;
    private final List<SimulatedClient> simulatedClients = new ArrayList<>();
    private int started;
    private ObjLongConsumer<LibraryClient> work = (client, epoch) -> {};

    /** Kind of client. */
    enum Kind {
        LIBRARY,
        BARE,
        DISHONEST
    }

    SimulatedMember(String pool, String id, int priority, Kind kind, boolean keepsFile) {
        this.pool = pool;
        this.id = id;
        this.priority = priority;
        this.kind = kind;
        this.file = keepsFile ? Optional.of(new StateFile()) : Optional.empty();
    }

    /** Starts another client, whatever happened to the last one. */
    SimulatedClient startClient(SimulatedClient.ClientEnvironment environment) {
        simulatedClients.removeIf(simulatedClient -> !simulatedClient.isAlive());
        SimulatedClient simulatedClient = switch (kind) {
            case LIBRARY -> new LibraryClient(environment, this, file);
            case BARE -> new ShellLoopClient(environment, this);
            case DISHONEST -> new DishonestClient(environment, this);
        };
        simulatedClients.add(simulatedClient);
        environment.simulationContext().runNarrative().add(pool, () -> simulatedClient + " starts");
        simulatedClient.start();
        started++;
        return simulatedClient;
    }

    /** Sets what its clients do when a term begins. */
    void setWork(ObjLongConsumer<LibraryClient> newWork) {
        work = newWork;
    }

    void startWork(LibraryClient client, long epoch) {
        work.accept(client, epoch);
    }

    boolean hasStarted() {
        return started > 0;
    }

    List<SimulatedClient> alive() {
        return simulatedClients.stream().filter(SimulatedClient::isAlive).toList();
    }

    String pool() {
        return pool;
    }

    String id() {
        return id;
    }

    /** The first four instances of a pool alternate between two sites. The fifth names none. */
    SortedMap<String, String> labels() {
        int number = id.charAt(0) - 'a';
        return new TreeMap<>(number < 4 ? Map.of(SitePreference.LABEL, number % 2 == 0 ? "fra" : "ams") : Map.of());
    }

    int priority() {
        return priority;
    }

    Kind kind() {
        return kind;
    }
}
