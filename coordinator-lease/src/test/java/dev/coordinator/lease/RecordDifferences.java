package dev.coordinator.lease;

import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Differences between two values of one record type, by path: {@code pools.orders.instances.app-1.seq}. Pools and
 * instances are identified by name, elements of other lists by index. Components that are added to a record later are
 * compared automatically.
 */
public final class RecordDifferences {

    private final Map<String, String> found = new TreeMap<>();

    private RecordDifferences() {}

    /** Both values of each path that differs. */
    public static Map<String, String> between(Record one, Record other) {
        RecordDifferences recordDifferences = new RecordDifferences();
        recordDifferences.compareRecords("", one, other);
        return recordDifferences.found;
    }

    private void compare(String place, Object one, Object other) {
        if (one instanceof Record left && other instanceof Record right && left.getClass() == right.getClass()) {
            compareRecords(place + ".", left, right);
        } else if (one instanceof List<?> left && other instanceof List<?> right) {
            compareMaps(place + ".", byName(left), byName(right));
        } else if (!one.equals(other)) {
            found.put(place, one + " | " + other);
        }
    }

    private void compareRecords(String prefix, Record one, Record other) {
        for (RecordComponent component : one.getClass().getRecordComponents()) {
            compare(prefix + component.getName(), value(component, one), value(component, other));
        }
    }

    private void compareMaps(String prefix, Map<String, Object> one, Map<String, Object> other) {
        one.forEach((name, value) -> {
            if (other.containsKey(name)) {
                compare(prefix + name, value, other.get(name));
            } else {
                found.put(prefix + name, value + " | (missing)");
            }
        });
        other.forEach((name, value) -> {
            if (!one.containsKey(name)) {
                found.put(prefix + name, "(missing) | " + value);
            }
        });
    }

    private static Map<String, Object> byName(List<?> list) {
        Map<String, Object> named = new TreeMap<>();
        for (int place = 0; place < list.size(); place++) {
            Object each = list.get(place);
            String name = Integer.toString(place);
            if (each instanceof PoolSnapshot pool) {
                name = pool.name().value();
            } else if (each instanceof InstanceSnapshot instance) {
                name = instance.id().value();
            }
            if (named.put(name, each) != null) {
                throw new IllegalArgumentException(name + " is in the list twice");
            }
        }
        return named;
    }

    private static Object value(RecordComponent component, Record of) {
        try {
            component.getAccessor().setAccessible(true);
            return component.getAccessor().invoke(of);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException(component + " can't be read", e);
        }
    }
}
