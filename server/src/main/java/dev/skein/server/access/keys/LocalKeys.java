package dev.skein.server.access.keys;

import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import java.nio.file.Path;
import java.util.List;

/** Keys from the configuration or from a file: a JWK set, a PEM public key or a shared secret. */
final class LocalKeys implements KeyProvider {

    private final IssuerConfig issuer;
    private final CurrentKeys keys;

    /** Only a development node starts with a short secret. No other may load one later. */
    private final boolean allowsShortSecret;

    LocalKeys(IssuerConfig issuer, Runnable onChange) throws AccessFileException {
        this.issuer = issuer;
        this.keys = new CurrentKeys(issuer.name(), read(issuer), onChange);
        this.allowsShortSecret = SecretLength.isShort(issuer);
    }

    @Override
    public KeySet current() {
        return keys.get();
    }

    @Override
    public synchronized void load() throws AccessFileException {
        if (!allowsShortSecret) {
            SecretLength.check(issuer);
        }
        keys.set(read(issuer));
    }

    @Override
    public void tick() {
        keys.refresh(this);
    }

    @Override
    public boolean reportUnknownKey(String id) {
        return false;
    }

    @Override
    public void close() {}

    private static KeySet read(IssuerConfig issuer) throws AccessFileException {
        if (issuer.keys() instanceof KeySource.JwksFile source) {
            String option = issuer.name() + ".jwks";
            String text = SecretFiles.read(option, source.file(), KeySet.BYTES_MAX);
            return KeySet.parse(option + ": " + source.file(), text, false);
        }
        if (issuer.keys() instanceof KeySource.PublicKeyFile source) {
            return publicKey(issuer.name() + ".publicKey", source.file());
        }
        String secret = SecretFiles.value(issuer.name(), ((KeySource.SharedSecret) issuer.keys()).secret());
        return new KeySet(List.of(VerificationKey.ofSecret(secret)), List.of());
    }

    private static KeySet publicKey(String option, Path file) throws AccessFileException {
        try {
            return new KeySet(
                    List.of(VerificationKey.ofPublicKey(
                            PemFile.read(option, file).publicKey())),
                    List.of());
        } catch (CredentialsException unreadable) {
            throw new AccessFileException(String.valueOf(unreadable.getMessage()), unreadable);
        } catch (IllegalArgumentException unusable) {
            throw new AccessFileException(option + ": " + file + ", " + unusable.getMessage(), unusable);
        }
    }
}
