package dev.coordinator.lease;

import static java.util.Objects.requireNonNull;

import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Allocator of epochs, handles and nonces, which are never reused in a cluster. Also has the version of the rules. */
final class IdAllocator {

    private final HandleTable byHandle = new HandleTable();
    private long lastEpoch;
    private long lastHandle;
    private long lastNonce;
    private List<PossiblyGrantedEpochs> possiblyGrantedEpochs = List.of();
    private RulesVersion rules;
    private int instances;

    IdAllocator(RulesVersion rules) {
        this.rules = rules;
    }

    static IdAllocator from(StateSnapshot snapshot) {
        IdAllocator idAllocator = new IdAllocator(snapshot.rules());
        idAllocator.lastEpoch = snapshot.lastEpoch();
        idAllocator.lastHandle = snapshot.lastHandle();
        idAllocator.lastNonce = snapshot.lastNonce();
        idAllocator.possiblyGrantedEpochs = snapshot.possiblyGrantedEpochs();
        return idAllocator;
    }

    RulesVersion rules() {
        return rules;
    }

    /** Switches to newer rules; never back to older ones. */
    void raiseRules(RulesVersion to) {
        if (to.isAtLeast(rules)) {
            rules = to;
        }
    }

    /** Returns a new epoch, higher than all before (S2). */
    LeaseEpoch nextEpoch() {
        return new LeaseEpoch(++lastEpoch);
    }

    /** Continues all numbers above {@code last}, unless they are higher. */
    void skipTo(long last) {
        lastEpoch = Math.max(lastEpoch, last);
        lastHandle = Math.max(lastHandle, last);
        lastNonce = Math.max(lastNonce, last);
    }

    /** Whether a lost cluster may have granted this epoch. */
    boolean isPossiblyGranted(long epoch) {
        return possiblyGrantedEpochs.stream().anyMatch(lost -> lost.contains(epoch));
    }

    /** Whether the cluster was restored after the time at which {@code epoch} was its highest one. */
    boolean wasRestoredSince(long epoch) {
        return !possiblyGrantedEpochs.isEmpty()
                && epoch <= possiblyGrantedEpochs.getLast().above();
    }

    long nextNonce() {
        return ++lastNonce;
    }

    void issueHandle(Instance instance) {
        revokeHandle(instance);
        RenewalHandle renewalHandle = new RenewalHandle(++lastHandle);
        instance.setHandle(renewalHandle);
        byHandle.put(instance);
    }

    void revokeHandle(Instance instance) {
        byHandle.remove(instance);
        instance.setHandle(RenewalHandle.NONE);
    }

    Optional<Instance> instance(RenewalHandle renewalHandle) {
        return byHandle.find(renewalHandle);
    }

    /** Registers an instance that was created or restored. */
    void register(Instance instance) {
        instances++;
        if (!instance.handle().isNone()) {
            byHandle.put(instance);
        }
    }

    void unregister(Instance instance) {
        instances--;
        revokeHandle(instance);
    }

    int instances() {
        return instances;
    }

    long lastEpoch() {
        return lastEpoch;
    }

    List<PossiblyGrantedEpochs> possiblyGrantedEpochs() {
        return possiblyGrantedEpochs;
    }

    long lastHandle() {
        return lastHandle;
    }

    long lastNonce() {
        return lastNonce;
    }

    /**
     * Hash table of instances by handle, with linear probing. An instance contains its own handle, so no separate entries
     * and keys are needed, and a million instances need only a few bytes each.
     */
    static final class HandleTable {

        private static final int MIN_SLOTS = 16;

        /** 2^64 divided by the golden ratio: distributes consecutive numbers evenly (Knuth, TAOCP 3, 6.4). */
        private static final long SPREAD = 0x9E3779B97F4A7C15L;

        private @Nullable Instance[] slots = new Instance[MIN_SLOTS];
        private int size;

        Optional<Instance> find(RenewalHandle renewalHandle) {
            return Optional.ofNullable(slots[slotOf(renewalHandle.number())]);
        }

        /** Index of the instance with that handle, or of the slot where it belongs. */
        private int slotOf(long handle) {
            int slot = firstSlot(handle);
            for (Instance instance = slots[slot];
                    instance != null && instance.handleNumber() != handle;
                    instance = slots[slot]) {
                slot = next(slot);
            }
            return slot;
        }

        private int firstSlot(long handle) {
            return (int) ((handle * SPREAD) >>> (Long.numberOfLeadingZeros(slots.length) + 1));
        }

        private int next(int slot) {
            return (slot + 1) & (slots.length - 1);
        }

        /** Adds an instance, which must have a handle. */
        void put(Instance instance) {
            int slot = slotOf(instance.handleNumber());
            size += slots[slot] == null ? 1 : 0;
            slots[slot] = instance;
            if (size > slots.length / 2) {
                resize(slots.length * 2);
            }
        }

        /** Removes an instance. Must be called while it still has its handle; no effect if it has none. */
        void remove(Instance instance) {
            int free = slotOf(instance.handleNumber());
            if (slots[free] == null) {
                return;
            }
            size--;
            slots[free] = null;
            for (int slot = next(free); slots[slot] != null; slot = next(slot)) {
                moveUp(slot);
            }
            if (size < slots.length / 8 && slots.length > MIN_SLOTS) {
                resize(slots.length / 2);
            }
        }

        /** Moves an entry behind a slot that has become free, if it could not be found otherwise. */
        private void moveUp(int slot) {
            Instance instance = requireNonNull(slots[slot]);
            slots[slot] = null;
            slots[slotOf(instance.handleNumber())] = instance;
        }

        private void resize(int length) {
            @Nullable Instance[] old = slots;
            slots = new Instance[length];
            for (Instance instance : old) {
                if (instance != null) {
                    slots[slotOf(instance.handleNumber())] = instance;
                }
            }
        }
    }
}
