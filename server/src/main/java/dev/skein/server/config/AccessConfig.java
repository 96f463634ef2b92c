package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Who may use the client port and the gateway. Without it everybody may do everything; with it whatever no credential
 * allows is denied.
 *
 * @param rootKey file with one key that may do everything at this node, written {@code root.SECRET}
 * @param issuers whose signed tokens are accepted, in the order in which they are tried
 * @param apiKeys keys that the operator chose, beside those that the cluster generates
 * @param guests the capabilities of gateway clients without a token; empty: they are refused
 * @param connection what one connection may have
 */
public record AccessConfig(
        Optional<Path> rootKey,
        List<IssuerConfig> issuers,
        List<ApiKeyConfig> apiKeys,
        Optional<List<Capability>> guests,
        ConnectionQuota connection) {

    /**
     * What one connection may have. 0: without limit.
     *
     * @param messagesPerSecond messages published, and reads
     * @param bytesPerSecond bytes published
     * @param streams sessions at once
     */
    public record ConnectionQuota(long messagesPerSecond, long bytesPerSecond, int streams) {

        public static final ConnectionQuota NONE = new ConnectionQuota(0, 0, 0);
    }
}
