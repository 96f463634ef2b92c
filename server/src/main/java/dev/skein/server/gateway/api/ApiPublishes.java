package dev.skein.server.gateway.api;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.edge.v1.ApiBroadcastRequest;
import dev.skein.proto.edge.v1.ApiBroadcastResult;
import dev.skein.proto.edge.v1.ApiPublishRequest;
import dev.skein.proto.edge.v1.ApiPublishResponse;
import dev.skein.proto.edge.v1.ApiPublishResult;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.JsonFields;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Publishes of applications' servers. Called on an event loop, where the answers come too. */
final class ApiPublishes {

    private final EdgeParts parts;

    ApiPublishes(EdgeParts parts) {
        this.parts = parts;
    }

    CompletableFuture<ApiAnswer> publish(Caller caller, ApiPublishRequest request) {
        return publish(publisher(), caller, request);
    }

    private CompletableFuture<ApiAnswer> publish(Publisher publisher, Caller caller, ApiPublishRequest request) {
        String wrong = wrong(request);
        if (wrong != null) {
            return ApiAnswer.badRequest(wrong);
        }
        return request.getVersion() != 0
                ? ApiAnswer.refused(Refusal.NOT_AVAILABLE.error())
                : one(publisher, caller, request);
    }

    /** The same to several channels, each answered by itself. */
    CompletableFuture<ApiAnswer> broadcast(Caller caller, ApiBroadcastRequest request) {
        int channels = request.getChannelsCount();
        if (channels == 0 || channels > EdgeLimits.BROADCAST_MAX) {
            return ApiAnswer.badRequest("channels: " + channels + " (expected: 1 to " + EdgeLimits.BROADCAST_MAX + ")");
        }
        if (request.hasChange()) {
            return ApiAnswer.badRequest(Checks.text("change", "set", "none in a broadcast; publish it to its channel"));
        }
        Loop loop = parts.loops().here(0);
        Publisher publisher = publisher();
        int bytes = 1 + request.getData().size() + request.getB64Data().length();
        int window = Math.max(1, EdgeLimits.BROADCAST_BYTES_IN_FLIGHT_MAX / bytes);
        ApiBroadcastResult.Builder result = ApiBroadcastResult.newBuilder();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<String> some : Lists.partition(request.getChannelsList(), window)) {
            done = done.thenComposeAsync(previous -> broadcast(publisher, caller, request, some), loop::execute)
                    .thenAccept(result::addAllResponses);
        }
        return done.thenApply(all -> new ApiAnswer.Result(result.build()));
    }

    private CompletableFuture<List<ApiPublishResponse>> broadcast(
            Publisher publisher, Caller caller, ApiBroadcastRequest request, List<String> channels) {
        List<CompletableFuture<ApiAnswer>> answers = channels.stream()
                .map(channel -> publish(publisher, caller, of(request, channel)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        answers.stream().map(each -> response(each.join())).toList());
    }

    private static ApiPublishRequest of(ApiBroadcastRequest request, String channel) {
        return ApiPublishRequest.newBuilder()
                .setChannel(channel)
                .setData(request.getData())
                .setB64Data(request.getB64Data())
                .setSkipHistory(request.getSkipHistory())
                .putAllTags(request.getTagsMap())
                .setIdempotencyKey(request.getIdempotencyKey())
                .setVersion(request.getVersion())
                .setKey(request.getKey())
                .setTtlMs(request.getTtlMs())
                .setUser(request.getUser())
                .build();
    }

    private static ApiPublishResponse response(ApiAnswer answer) {
        ApiPublishResponse.Builder response = ApiPublishResponse.newBuilder();
        if (answer instanceof ApiAnswer.Result done && done.result() instanceof ApiPublishResult result) {
            response.setResult(result);
        } else if (answer instanceof ApiAnswer.Refused refused) {
            response.setError(ApiAnswer.written(refused.error()));
        }
        return response.build();
    }

    private Publisher publisher() {
        Loop loop = parts.loops().here(0);
        return new Publisher(parts.publishing(), loop);
    }

    private static @Nullable String wrong(ApiPublishRequest request) {
        int keyBytes = ByteString.copyFromUtf8(request.getIdempotencyKey()).size();
        if (request.getChannel().isEmpty()) {
            return "channel: missing (expected: a channel)";
        }
        boolean needsData = !request.hasChange()
                || ChangeKinds.parse(request.getChange().getKind())
                        .filter(ChangeKinds::isRevision)
                        .isPresent();
        if (needsData && request.getData().isEmpty() && request.getB64Data().isEmpty()) {
            return "data: missing (expected: a payload in data or b64data)";
        }
        if (keyBytes > Limits.MESSAGE_ID_BYTES_MAX) {
            return "idempotency_key bytes: " + keyBytes + " (expected: at most " + Limits.MESSAGE_ID_BYTES_MAX + ")";
        }
        if (request.getTtlMs() < 0) {
            return Checks.text("ttl_ms", request.getTtlMs(), "0 or more");
        }
        if (keyBytes > 0 && request.getSkipHistory()) {
            return "idempotency_key: set with skip_history (expected: only one of them;"
                    + " deduplication needs a stored message)";
        }
        return request.getTagsMap().keySet().stream().anyMatch(tag -> tag.startsWith(PublishCheck.RESERVED_HEADERS))
                ? "tags: a reserved name (expected: no name that begins with " + PublishCheck.RESERVED_HEADERS + ")"
                : null;
    }

    private CompletableFuture<ApiAnswer> one(Publisher publisher, Caller caller, ApiPublishRequest request) {
        SectionView section;
        try {
            section = section(
                    request,
                    JsonFields.bytes("b64data", request.getData(), request.getB64Data()),
                    caller.traceParent());
        } catch (IllegalArgumentException malformed) {
            return ApiAnswer.badRequest(String.valueOf(malformed.getMessage()));
        }

        CompletableFuture<ApiAnswer> answer = new CompletableFuture<>();
        publisher.publish(
                PublishPermit.check(caller, section),
                EdgeLimits.PUBLISH_TIMEOUT_MILLIS,
                outcome -> answer.complete(answer(request, outcome)));
        return answer;
    }

    private static SectionView section(ApiPublishRequest request, ByteString payload, String traceParent) {
        MessageBody.Builder body = MessageBody.newBuilder()
                .setPayload(payload)
                .setKey(request.getKey())
                .setTtlMs(request.getTtlMs())
                .setUser(request.getUser())
                .setThread(request.getThread())
                .addAllMentions(request.getMentionsList())
                .setMentionsEverybody(request.getMentionsEverybody())
                .setTimeMs(request.getTime());
        if (request.hasChange()) {
            body.setChange(ApiChanges.parse(request.getChange()));
        }
        if (!request.getSkipHistory() && !ChangeKinds.isMarker(body.getChange())) {
            // One of its own lets it be sent again while a leader changes.
            body.setMessageId(
                    request.getIdempotencyKey().isEmpty() ? UUID.randomUUID().toString() : request.getIdempotencyKey());
        }
        request.getTagsMap()
                .forEach((tag, value) ->
                        body.addHeaders(Header.newBuilder().setKey(tag).setValue(ByteString.copyFromUtf8(value))));
        TraceParents.add(body, traceParent);
        return SectionView.of(Section.newBuilder()
                .addChannels(ChannelMessages.newBuilder()
                        .setChannel(PrivateChannels.normalize(request.getChannel()))
                        .addMessages(body))
                .setEphemeral(request.getSkipHistory()));
    }

    private static ApiAnswer answer(ApiPublishRequest request, PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            return new ApiAnswer.Refused(Refusal.of(refused.error()));
        }
        ApiPublishResult.Builder result = ApiPublishResult.newBuilder();
        if (!request.getSkipHistory() && outcome instanceof PublishOutcome.Accepted accepted) {
            Receipt receipt = accepted.receipts().get(0);
            result.setOffset(receipt.getSerial()).setEpoch(Publications.epoch(receipt.getEpoch()));
        }
        return new ApiAnswer.Result(result.build());
    }
}
