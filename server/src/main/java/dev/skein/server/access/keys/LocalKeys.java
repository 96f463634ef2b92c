package dev.skein.server.access.keys;

import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Keys from the configuration or from a file: a JWK set, a PEM public key or a shared secret. */
final class LocalKeys implements KeyProvider {

    private static final int SECRET_BYTES_ADVISED = 32;

    private final IssuerConfig issuer;
    private final CurrentKeys keys;

    LocalKeys(IssuerConfig issuer, Runnable onChange) throws AccessFileException {
        this.issuer = issuer;
        this.keys = new CurrentKeys(issuer.name(), read(issuer), onChange);
    }

    @Override
    public KeySet current() {
        return keys.get();
    }

    @Override
    public synchronized void load() throws AccessFileException {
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
        boolean weak = secret.getBytes(StandardCharsets.UTF_8).length < SECRET_BYTES_ADVISED;
        return new KeySet(
                List.of(VerificationKey.ofSecret(secret)),
                weak
                        ? List.of("the secret is shorter than " + SECRET_BYTES_ADVISED
                                + " bytes, so anyone with a token may be able to guess it; use a longer one")
                        : List.of());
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
