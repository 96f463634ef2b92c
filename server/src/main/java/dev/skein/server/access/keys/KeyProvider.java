package dev.skein.server.access.keys;

import dev.skein.core.TimeSource;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;

/** Holds an issuer's current keys. The last good set stays in use when a newer one cannot be loaded. Thread-safe. */
public interface KeyProvider extends AutoCloseable {

    /** Reads the issuer's files; fetches nothing. {@code onChange} runs after each later change of the keys. */
    static KeyProvider of(IssuerConfig issuer, TimeSource time, Runnable onChange) throws AccessFileException {
        return issuer.keys() instanceof KeySource.JwksUrl source
                ? new RemoteKeys(new JwksFetcher(issuer.name(), source), source.refresh(), time, onChange)
                : new LocalKeys(issuer, onChange);
    }

    /** Never blocks. */
    KeySet current();

    /** Loads the keys now. Blocks on the disk or the network. */
    void load() throws AccessFileException;

    /** Called every second on a thread that may wait for a disk, but not for the network. */
    void tick();

    /**
     * Reports a token that no key verifies. Never blocks.
     *
     * @return whether a key with this id may still arrive, so that the client should try again
     */
    boolean reportUnknownKey(String id);

    @Override
    void close();
}
