package dev.skein.client.admin;

import java.util.Optional;

/**
 * What clients of the edge (browsers and phones) may do in a namespace's channels and get there, besides what their credentials say. DEFAULT and empty
 * mean the default in a new namespace, and no change in a change.
 *
 * @param subscribe who may subscribe without a token for the channel: ANYONE, USERS or NOBODY
 * @param publish who may publish
 * @param presence who may see who is there, where presence is on
 * @param history who may read what was published
 * @param positioning whether subscriptions are told where they are
 * @param recovery whether they may go on where they were
 * @param differences whether messages may be sent as differences: ASKED or NEVER
 * @param payload what may be published
 * @param userLimited whether a channel {@code name#u1,u2} is for these users only
 */
public record EdgeOptions(
        EdgeClients subscribe,
        EdgeClients publish,
        EdgeClients presence,
        EdgeClients history,
        EdgeGrant positioning,
        EdgeGrant recovery,
        EdgeGrant differences,
        EdgePayload payload,
        Optional<Boolean> userLimited) {

    /** Nothing is said. */
    public static EdgeOptions defaults() {
        return new EdgeOptions(
                EdgeClients.DEFAULT,
                EdgeClients.DEFAULT,
                EdgeClients.DEFAULT,
                EdgeClients.DEFAULT,
                EdgeGrant.DEFAULT,
                EdgeGrant.DEFAULT,
                EdgeGrant.DEFAULT,
                EdgePayload.DEFAULT,
                Optional.empty());
    }

    /** A copy that says who may subscribe. */
    public EdgeOptions withSubscribe(EdgeClients subscribe) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says who may publish. */
    public EdgeOptions withPublish(EdgeClients publish) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says who may see members. */
    public EdgeOptions withPresence(EdgeClients presence) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says who may read history. */
    public EdgeOptions withHistory(EdgeClients history) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says whether subscriptions have positions. */
    public EdgeOptions withPositioning(EdgeGrant positioning) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says whether subscriptions recover missed messages. */
    public EdgeOptions withRecovery(EdgeGrant recovery) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says whether clients can get delta compression. */
    public EdgeOptions withDifferences(EdgeGrant differences) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says what clients may publish. */
    public EdgeOptions withPayload(EdgePayload payload) {
        return new EdgeOptions(
                subscribe, publish, presence, history, positioning, recovery, differences, payload, userLimited);
    }

    /** A copy that says whether {@code name#u1,u2} is for those users only. */
    public EdgeOptions withUserLimited(boolean userLimited) {
        return new EdgeOptions(
                subscribe,
                publish,
                presence,
                history,
                positioning,
                recovery,
                differences,
                payload,
                Optional.of(userLimited));
    }
}
