package dev.skein.compatibility.stored;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.ListKeysRequest;
import dev.skein.proto.admin.v1.ListKeysResponse;
import dev.skein.proto.admin.v1.ListNamespacesRequest;
import dev.skein.proto.admin.v1.ListRegionsRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.Region;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.admin.v1.TopologyGrpc;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.proto.client.v1.ChangesGrpc;
import dev.skein.proto.client.v1.ChannelMember;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.HistoryResponse;
import dev.skein.proto.client.v1.ListMembersRequest;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.wire.Errors;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * Everything that clients can read from a node, one fact a line. Fixtures store these lines, so a line's format never
 * changes. A new feature adds lines of a new kind, and only for data that uses the feature.
 */
final class ObservedState {
    private static final int PAGE_MESSAGES = 40;

    private final FixtureNode node;
    private final Collection<String> lines = new TreeSet<>();

    private ObservedState(FixtureNode node) {
        this.node = node;
    }

    /** Returns sorted lines. Every one of {@code apiKeys} is tried on a channel of every namespace. */
    static List<String> of(FixtureNode node, List<String> apiKeys) {
        ObservedState state = new ObservedState(node);
        state.add("cluster", node.status().getClusterId());
        List<Namespace> namespaces = node.admin()
                .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                .getNamespacesList();
        for (Namespace namespace : namespaces) {
            state.namespace(namespace);
            if (!namespace.getRestoreId().isEmpty()) {
                namespaces.stream()
                        .filter(source -> source.getSpec().getName().equals(FixtureRemovals.EDITED))
                        .forEach(source -> state.lineage(namespace.getSpec(), source.getEpoch()));
            }
            apiKeys.forEach(key -> state.access(key, namespace.getSpec().getName() + ":lobby"));
        }
        state.keys();
        return List.copyOf(state.lines);
    }

    static List<String> channels(FixtureNode node, NamespaceSpec namespace) {
        List<String> channels = new ArrayList<>();
        for (int shard = 0; shard < namespace.getShards(); shard++) {
            ListChannelsRequest request = ListChannelsRequest.newBuilder()
                    .setNamespace(namespace.getName())
                    .setShard(shard)
                    .build();
            node.admin().listChannels(request).getChannelsList().stream()
                    .map(ChannelSummary::getChannel)
                    .forEach(channels::add);
        }
        return channels;
    }

    static String reason(StatusRuntimeException refusal) {
        var error = Errors.fromThrowable(refusal);
        return error == null ? refusal.toString() : error.getReason().name();
    }

    private void namespace(Namespace namespace) {
        NamespaceSpec spec = namespace.getSpec();
        String name = spec.getName();
        var retention = spec.getRetention();
        add("namespace", name, namespace.getEpoch(), spec.getShards(), spec.getSurvivalGoal(), spec.getHomeRegion());
        add("limits", name, spec.getFsync(), spec.getDedupWindowMs(), spec.getMessageBytesMax());
        add("retention", name, retention.getAgeMs(), retention.getBytesPerChannel(), retention.getMessagesPerChannel());
        add(
                "presence",
                name,
                spec.getPresence().getEnabled(),
                spec.getPresence().getLeaseMs());
        if (spec.getPayload() != PayloadFormat.PAYLOAD_FORMAT_UNSPECIFIED) {
            add("payload", name, spec.getPayload());
        }
        if (retention.getLatestPerKey()) {
            add("latest per key", name, namespace.getGeneration());
        }
        if (spec.getRegionsCount() > 0) {
            add("residency", name, spec.getRegionsList(), spec.getAutoHome());
            topology();
        }
        if (name.equals(FixtureRemovals.EDITED)) {
            audit(name);
        }
        if (name.equals(FixtureGroups.WORK)) {
            groups();
        }
        if (spec.getRooms().getParticipants()) {
            new ObservedRooms(node, this::add).observe(name, channels(node, spec));
        }
        for (String channel : channels(node, spec)) {
            history(channel);
            if (spec.getChanges()) {
                FixtureChanges.USERS.forEach(user -> folded(channel, user));
            }
            if (spec.getPresence().getEnabled()) {
                members(channel);
            }
        }
    }

    private void topology() {
        List<Region> regions = TopologyGrpc.newBlockingStub(node.channel())
                .listRegions(ListRegionsRequest.getDefaultInstance())
                .getRegionsList();
        add("regions", regions.stream().map(Region::getName).toList());
        BalancerSettings settings = BalancerGrpc.newBlockingStub(node.channel())
                .getBalancer(GetBalancerRequest.getDefaultInstance())
                .getSettings();
        add("balancer", settings.getPaused(), settings.getMovesMax(), settings.getDeadAfterMs());
    }

    private void groups() {
        ListGroupsRequest request =
                ListGroupsRequest.newBuilder().setWithLag(true).build();
        for (GroupDescription each :
                GroupsGrpc.newBlockingStub(node.channel()).listGroups(request).getGroupsList()) {
            definition(each.getGroup());
            GroupLag lag = each.getTotal();
            String name = each.getGroup().getSpec().getName();
            // The lag of a group with an unreported loss depends on what its leader had read before the loss.
            String namespace = each.getGroup().getNamespace();
            if (namespace.startsWith(FixtureCombinations.COMBINED)
                    || (namespace.equals(FixtureGroups.WORK) && !name.endsWith(FixtureGroups.BEHIND))) {
                add("lag", name, lag.getMessages(), lag.getRetrying(), lag.getDeadLetters());
            }
        }
    }

    private void definition(ConsumerGroup group) {
        GroupSpec spec = group.getSpec();
        String name = spec.getName();
        add("group", name, group.getId(), group.getGeneration(), spec.getChannels(), spec.getUnordered());
        add("group start", name, group.getStart().getFromCase(), group.getStartedMs(), group.getPaused());
        add("group delays", name, spec.getLeaseMs(), spec.getBackoffMinMs(), spec.getBackoffMaxMs());
        add("group attempts", name, spec.getAttemptsMax(), spec.getDeadLetterChannel());
        if (spec.hasWebhook()) {
            WebhookSpec hook = spec.getWebhook();
            add("webhook", name, hook.getUrl(), hook.getBatchMessagesMax(), hook.getTimeoutMs(), hook.getConcurrency());
            if (hook.getPreviousSecretExpiresMs() != 0) {
                add("webhook rotation", name, hook.getPreviousSecretExpiresMs());
            }
        }
    }

    private void history(String channel) {
        HistoryRequest.Builder request =
                HistoryRequest.newBuilder().setChannel(channel).setLimit(PAGE_MESSAGES);
        for (long from = 1; from != 0; ) {
            HistoryResponse page =
                    node.messaging().history(request.setFromSerial(from).build());
            add("channel", channel, page.getEpoch(), page.getFirstSerial(), page.getLastSerial());
            page.getMessagesList().forEach(message -> message(channel, message));
            for (HistoryGap gap : page.getGapsList()) {
                add("gap", channel, gap.getFirstSerial(), gap.getLastSerial(), gap.getCause());
            }
            from = page.getNextSerial();
        }
    }

    private void message(String channel, StoredMessage message) {
        MessageBody body = message.getBody();
        add(
                "message",
                channel,
                message.getSerial(),
                "shardSerial=" + message.getShardSerial(),
                "time=" + message.getTimeMs(),
                "producer=" + HexFormat.of().formatHex(message.getProducer().toByteArray()),
                "sequence=" + message.getSequence(),
                "id=" + body.getMessageId(),
                "ttl=" + body.getTtlMs(),
                body.getHeadersList().stream()
                        .map(header -> header.getKey() + "=" + text(header.getValue()))
                        .toList(),
                text(body.getPayload()));
        if (!body.getKey().isEmpty()) {
            add("message key", channel, message.getSerial(), body.getKey());
        }
        if (!body.getUser().isEmpty()) {
            var change = body.getChange();
            add(
                    "message user",
                    channel,
                    message.getSerial(),
                    body.getUser(),
                    change.getKind(),
                    change.getTarget(),
                    change.getReaction());
        }
    }

    private void folded(String channel, String user) {
        var changes = ChangesGrpc.newBlockingStub(node.channel());
        FoldedHistoryRequest request = FoldedHistoryRequest.newBuilder()
                .setChannel(channel)
                .setUser(user)
                .build();
        for (FoldedMessage each : changes.foldedHistory(request).getMessagesList()) {
            long serial = each.getMessage().getSerial();
            add(
                    "folded",
                    channel,
                    serial,
                    each.getVersion(),
                    each.getEditedMs(),
                    text(each.getMessage().getBody().getPayload()),
                    each.getAppendsList().stream().map(ObservedState::text).toList());
            each.getReactionsList()
                    .forEach(total -> add(
                            "reaction", channel, serial, total.getReaction(), total.getCount(), user, total.getOwn()));
        }
        var count = changes.countUnread(CountUnreadRequest.newBuilder()
                        .addChannels(channel)
                        .setUser(user)
                        .build())
                .getCounts(0);
        add("unread", channel, user, count.getRead(), count.getUnread());
    }

    /** Whether each position of the backup's source resumes in a restored namespace. */
    private void lineage(NamespaceSpec restored, long sourceEpoch) {
        for (String channel : channels(node, restored)) {
            for (long serial = 9; serial <= 12; serial++) {
                Position.Builder position =
                        Position.newBuilder().setEpoch(sourceEpoch).setSerial(serial);
                add("resume", channel, serial, resume(channel, position.build()));
            }
        }
    }

    private String resume(String channel, Position position) {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .setChannel(channel)
                .setStart(Start.newBuilder().setPosition(position))
                .build();
        Context.CancellableContext call = Context.current().withCancellation();
        Context outer = call.attach();
        try {
            return "after "
                    + node.messaging()
                            .subscribe(request)
                            .next()
                            .getSubscribed()
                            .getPosition()
                            .getSerial();
        } catch (StatusRuntimeException refused) {
            return reason(refused);
        } finally {
            call.detachAndCancel(outer, null);
        }
    }

    private void audit(String namespace) {
        ReadAuditRequest request =
                ReadAuditRequest.newBuilder().setTarget(namespace).build();
        for (AuditRecord each :
                AuditGrpc.newBlockingStub(node.channel()).readAudit(request).getRecordsList()) {
            add("audit", each.getId(), each.getTimeMs(), each.getActor(), each.getAction(), each.getOutcome());
        }
    }

    private void members(String channel) {
        ListMembersRequest request =
                ListMembersRequest.newBuilder().setChannel(channel).build();
        for (ChannelMember member : PresenceGrpc.newBlockingStub(node.channel())
                .listMembers(request)
                .getMembersList()) {
            add("member", channel, member.getClient(), member.getUser(), text(member.getData()));
        }
    }

    private void keys() {
        ListKeysResponse response = node.admin().listKeys(ListKeysRequest.getDefaultInstance());
        for (ApiKey key : response.getKeysList()) {
            add("key", key.getId(), key.getLabel(), key.getCreatedMs(), key.getExpiresMs());
            add(
                    "quota",
                    key.getId(),
                    key.getQuota().getMessagesPerSecond(),
                    key.getQuota().getStreams());
            key.getCapabilitiesList()
                    .forEach(each -> add("capability", key.getId(), each.getChannels(), each.getPermissionsList()));
        }
        for (TokenRevocation each : response.getRevocationsList()) {
            add("revocation", each.getTokenId(), each.getSubject(), each.getBeforeMs(), each.getUntilMs());
            if (each.getExpiresMs() != 0) {
                add("revocation expiry", each.getTokenId(), each.getExpiresMs());
            }
        }
    }

    private void access(String apiKey, String channel) {
        String outcome = "allowed";
        try {
            MessagingGrpc.newBlockingStub(node.channel(apiKey))
                    .history(HistoryRequest.newBuilder().setChannel(channel).build());
        } catch (StatusRuntimeException refused) {
            outcome = reason(refused);
        }
        add("access", apiKey.substring(0, apiKey.indexOf('.')), channel, outcome);
    }

    private void add(Object... words) {
        lines.add(Arrays.stream(words).map(String::valueOf).collect(Collectors.joining(" ")));
    }

    /** Short values in full; long ones by length and checksum. */
    private static String text(ByteString value) {
        if (value.size() <= 100) {
            return '"' + TextFormat.escapeBytes(value) + '"';
        }
        CRC32 checksum = new CRC32();
        checksum.update(value.asReadOnlyByteBuffer());
        return value.size() + " bytes, crc32 " + Long.toHexString(checksum.getValue());
    }
}
