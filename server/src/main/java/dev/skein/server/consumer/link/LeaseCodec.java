package dev.skein.server.consumer.link;

import dev.skein.proto.node.v1.GrantedLease;
import dev.skein.proto.node.v1.LeaseAcks;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts leases and acknowledgements to and from their wire form, without decoding messages. Stateless. */
final class LeaseCodec {
    private LeaseCodec() {}

    static GrantedLease encode(Lease lease) {
        GrantedLease.Builder wire = GrantedLease.newBuilder()
                .setId(lease.id())
                .setChannel(lease.channel())
                .setEpoch(lease.epoch())
                .setGeneration(lease.generation())
                .setSuspect(lease.suspect())
                .setDeliveryCount(lease.deliveryCount());
        for (LeasedMessage message : lease.messages()) {
            wire.addMessages(message.encoded()).addSerials(message.serial()).addTimesMs(message.timeMillis());
        }
        lease.gap().ifPresent(wire::setGap);
        return wire.build();
    }

    static Lease decode(GrantedLease wire) {
        List<LeasedMessage> messages = new ArrayList<>(wire.getMessagesCount());
        for (int i = 0; i < wire.getMessagesCount(); i++) {
            messages.add(new LeasedMessage(wire.getSerials(i), wire.getTimesMs(i), wire.getMessages(i)));
        }
        return new Lease(
                wire.getId(),
                wire.getChannel(),
                wire.getEpoch(),
                wire.getDeliveryCount(),
                messages,
                wire.hasGap() ? Optional.of(wire.getGap()) : Optional.empty(),
                wire.getGeneration(),
                wire.getSuspect());
    }

    static LeaseAcks encode(List<Ack> acks) {
        LeaseAcks.Builder wire = LeaseAcks.newBuilder();
        acks.forEach(ack -> wire.addLeases(ack.lease()).addThroughSerials(ack.throughSerial()));
        return wire.build();
    }

    static List<Ack> decode(LeaseAcks wire) {
        List<Ack> acks = new ArrayList<>(wire.getLeasesCount());
        for (int i = 0; i < wire.getLeasesCount(); i++) {
            acks.add(new Ack(wire.getLeases(i), wire.getThroughSerials(i)));
        }
        return acks;
    }
}
