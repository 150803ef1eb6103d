package dev.coordinator.server.api.move;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assignment of pools to hosts that is as even as their choices allow, and among those has the fewest moves.
 *
 * <p>This is a flow of minimal cost, found by successive shortest paths. A path is a chain of hosts, each of which
 * passes one pool to the next. Its cost is the number of pools that leave their first host, less those that return.
 * The start has no moves, and a shortest path keeps the moves minimal for the resulting loads. The result is optimal
 * when no path makes the loads more even, or as even with fewer moves. Pure and deterministic.
 */
final class EvenAssignment {

    /**
     * Choice of one pool.
     *
     * @param current the host of its primary; always allowed
     * @param allowed hosts to which it may move
     */
    record HostChoice(String current, Set<String> allowed) {}

    private static final int UNREACHED = Integer.MAX_VALUE;

    private final List<String> hosts;
    private final int[] origin;
    private final int[] assigned;
    private final int[][] options;
    private final int[] load;

    /** By host and other host: the pools that could pass from the one to the other, the cheapest first. Never empty. */
    private final List<Map<Integer, TreeSet<Integer>>> passable = new ArrayList<>();

    /** Returns the host of each pool, in the order of the choices. */
    static List<String> of(List<HostChoice> choices) {
        EvenAssignment assignment = new EvenAssignment(choices);
        assignment.improve();
        return IntStream.of(assignment.assigned).mapToObj(assignment.hosts::get).toList();
    }

    private EvenAssignment(List<HostChoice> choices) {
        hosts = choices.stream()
                .flatMap(EvenAssignment::hostsOf)
                .distinct()
                .sorted()
                .toList();
        hosts.forEach(_ -> passable.add(new TreeMap<>()));
        load = new int[hosts.size()];
        origin = choices.stream().mapToInt(choice -> number(choice.current())).toArray();
        options = choices.stream()
                .map(choice -> hostsOf(choice).distinct().mapToInt(this::number).toArray())
                .toArray(int[][]::new);
        assigned = new int[origin.length];
        for (int pool = 0; pool < origin.length; pool++) {
            add(pool, origin[pool]);
        }
    }

    private static Stream<String> hostsOf(HostChoice choice) {
        return Stream.concat(Stream.of(choice.current()), choice.allowed().stream());
    }

    private int number(String host) {
        return Collections.binarySearch(hosts, host);
    }

    /** Ends, because each step lowers the sum of the squared loads, or keeps it and lowers the number of moves. */
    private void improve() {
        List<Integer> fullestFirst =
                new ArrayList<>(IntStream.range(0, load.length).boxed().toList());
        boolean improved = true;
        while (improved) {
            improved = false;
            fullestFirst.sort(Comparator.comparingInt(host -> -load[host]));
            for (int host : fullestFirst) {
                improved |= relieve(host);
            }
        }
    }

    /** Passes pools from this host to the emptiest ones, as long as the paths of one search are the shortest. */
    private boolean relieve(int source) {
        int[] distance = new int[load.length];
        int[] previous = new int[load.length];
        search(source, distance, previous);
        Queue<Integer> targets = new PriorityQueue<>(Comparator.<Integer>comparingInt(host -> load[host])
                .thenComparingInt(host -> distance[host])
                .thenComparingInt(host -> host));
        IntStream.range(0, load.length)
                .filter(host -> host != source && distance[host] != UNREACHED)
                .forEach(targets::add);
        boolean improved = false;
        while (!targets.isEmpty()) {
            int target = targets.remove();
            int gap = load[source] - load[target];
            if ((gap > 1 || (gap == 1 && distance[target] < 0)) && pass(source, target, distance, previous)) {
                targets.add(target);
                improved = true;
            }
        }
        return improved;
    }

    /** Finds the shortest paths by Bellman and Ford. No cycle has a negative cost, since the moves are minimal. */
    private void search(int source, int[] distance, int[] previous) {
        Arrays.fill(distance, UNREACHED);
        distance[source] = 0;
        Set<Integer> changed = new LinkedHashSet<>(List.of(source));
        while (!changed.isEmpty()) {
            int from = changed.iterator().next();
            changed.remove(from);
            passable.get(from).forEach((to, pools) -> {
                int through = distance[from] + cost(pools.first(), from, to);
                if (through < distance[to]) {
                    distance[to] = through;
                    previous[to] = from;
                    changed.add(to);
                }
            });
        }
    }

    /** Passes one pool along each link of the path. Changes nothing if the path costs more than when it was found. */
    private boolean pass(int source, int target, int[] distance, int[] previous) {
        Map<Integer, Integer> moves = new TreeMap<>();
        for (int to = target; to != source; to = previous[to]) {
            int from = previous[to];
            TreeSet<Integer> pools = passable.get(from).get(to);
            if (pools == null || distance[from] + cost(pools.first(), from, to) != distance[to]) {
                return false;
            }
            moves.put(pools.first(), to);
        }
        moves.forEach((pool, to) -> {
            remove(pool);
            add(pool, to);
        });
        return true;
    }

    private int cost(int pool, int from, int to) {
        return (from == origin[pool] ? 1 : 0) - (to == origin[pool] ? 1 : 0);
    }

    private void add(int pool, int host) {
        assigned[pool] = host;
        load[host]++;
        for (int other : options[pool]) {
            if (other != host) {
                passable.get(host)
                        .computeIfAbsent(other, to -> new TreeSet<>(cheapestFirst(host, to)))
                        .add(pool);
            }
        }
    }

    private Comparator<Integer> cheapestFirst(int from, int to) {
        return Comparator.<Integer>comparingInt(pool -> cost(pool, from, to)).thenComparingInt(pool -> pool);
    }

    private void remove(int pool) {
        load[assigned[pool]]--;
        for (int other : options[pool]) {
            passable.get(assigned[pool]).computeIfPresent(other, (_, pools) -> {
                pools.remove(pool);
                return pools.isEmpty() ? null : pools;
            });
        }
    }
}
