package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Deliveries;
import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.journal.v1.Place;
import dev.coordinator.journal.v1.Undelivered;
import dev.coordinator.journal.v1.WebhookProgress;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Undelivered webhook events and the progress of deliveries ↔ protobuf messages. */
final class OutboxCodec {

    private OutboxCodec() {}

    /** Writes nothing for an empty update. */
    static void encode(DeliveryProgressUpdate deliveryProgressUpdate, Entry.Builder out) {
        if (!deliveryProgressUpdate.isEmpty()) {
            Deliveries.Builder deliveries = Deliveries.newBuilder();
            deliveryProgressUpdate
                    .deliveryProgress()
                    .forEach((name, deliveryProgress) -> deliveries.addProgress(encode(name, deliveryProgress)));
            deliveryProgressUpdate.removed().forEach(name -> deliveries.addForgotten(name.value()));
            out.setDeliveries(deliveries);
        }
    }

    static DeliveryProgressUpdate decode(Entry in) {
        if (!in.hasDeliveries()) {
            return DeliveryProgressUpdate.NONE;
        }
        TreeSet<WebhookName> forgotten = new TreeSet<>();
        in.getDeliveries().getForgottenList().forEach(name -> forgotten.add(new WebhookName(name)));
        return new DeliveryProgressUpdate(decode(in.getDeliveries().getProgressList()), forgotten);
    }

    static void encode(OutboxSnapshot outbox, ImageHeader.Builder out) {
        outbox.webhooks().forEach((name, deliveryProgress) -> out.addWebhooks(encode(name, deliveryProgress)));
        outbox.events()
                .forEach(event -> out.addUndelivered(Undelivered.newBuilder()
                        .setId(encode(event.id()))
                        .setPool(event.change().pool().value())
                        .setChange(ChangeCodec.encode(event.change()))));
    }

    static OutboxSnapshot decode(ImageHeader in) {
        List<Event> events = CodecSupport.decodeList(in.getUndeliveredList(), OutboxCodec::decode);
        return new OutboxSnapshot(decode(in.getWebhooksList()), events);
    }

    private static Event decode(Undelivered in) {
        return new Event(decode(in.getId()), ChangeCodec.decode(new PoolName(in.getPool()), in.getChange()));
    }

    private static WebhookProgress encode(WebhookName name, DeliveryProgress deliveryProgress) {
        WebhookProgress.Builder out =
                WebhookProgress.newBuilder().setName(name.value()).setNext(encode(deliveryProgress.next()));
        if (!deliveryProgress.missedUpTo().equals(ChangeId.NONE)) {
            out.setMissed(encode(deliveryProgress.missedUpTo()));
        }
        if (!deliveryProgress.missedNoticeSentUpTo().equals(ChangeId.NONE)) {
            out.setTold(encode(deliveryProgress.missedNoticeSentUpTo()));
        }
        return out.build();
    }

    private static SortedMap<WebhookName, DeliveryProgress> decode(List<WebhookProgress> in) {
        SortedMap<WebhookName, DeliveryProgress> out = new TreeMap<>();
        in.forEach(each -> out.put(
                new WebhookName(each.getName()),
                new DeliveryProgress(decode(each.getNext()), decode(each.getMissed()), decode(each.getTold()))));
        return out;
    }

    private static Place encode(ChangeId id) {
        return Place.newBuilder().setIndex(id.index()).setOrdinal(id.ordinal()).build();
    }

    private static ChangeId decode(Place in) {
        return new ChangeId(in.getIndex(), in.getOrdinal());
    }
}
