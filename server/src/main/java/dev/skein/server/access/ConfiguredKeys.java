package dev.skein.server.access;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.Quota;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.SecretFiles;
import dev.skein.server.access.token.Capabilities;
import dev.skein.server.access.token.Grant;
import dev.skein.server.config.ApiKeyConfig;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The API keys of {@code node.access.apiKeys}, as they were read at one moment. Immutable. */
record ConfiguredKeys(List<Grant> grants) {

    static final ConfiguredKeys NONE = new ConfiguredKeys(List.of());

    static ConfiguredKeys read(List<ApiKeyConfig> configs) throws AccessFileException {
        List<Grant> grants = new ArrayList<>();
        for (ApiKeyConfig config : configs) {
            String key = SecretFiles.value("node.access.apiKeys[" + grants.size() + "].keyFile", config.key());
            grants.add(new Grant(
                    new Grant.ConfiguredKey(hash(key.strip()), config.clientPort()),
                    "api-key:" + config.name(),
                    Capabilities.of(config.allow()),
                    Quota.getDefaultInstance(),
                    Long.MAX_VALUE));
        }
        return new ConfiguredKeys(List.copyOf(grants));
    }

    /** Compares hashes, so that the time taken tells nothing about a key or its length. */
    @Nullable
    Grant find(String offered) {
        if (grants.isEmpty()) {
            return null;
        }
        byte[] hash = hash(offered).toByteArray();
        return grants.stream()
                .filter(grant -> grant.source() instanceof Grant.ConfiguredKey key
                        && MessageDigest.isEqual(key.hash().toByteArray(), hash))
                .findFirst()
                .orElse(null);
    }

    List<Grant.Source> sources() {
        return grants.stream().map(Grant::source).toList();
    }

    private static ByteString hash(String key) {
        return KeyMint.hash(ByteString.EMPTY, key);
    }
}
