package dev.skein.backup.store;

import dev.skein.core.Checks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/** The settings that the AWS CLI treats differently from the SDK: trusted certificates, and failing credentials. */
record AwsSettings(Map<String, String> environment, ProfileFile profiles, String profile) {

    /** A profile with one of these provides credentials. */
    private static final List<String> CREDENTIAL_PROPERTIES =
            List.of("aws_access_key_id", "role_arn", "credential_process", "sso_session", "sso_start_url");

    /** The messages of failed credentials begin with it. */
    static final String CREDENTIALS = "AWS credentials";

    static AwsSettings ofProcess() {
        return new AwsSettings(
                System.getenv(),
                ProfileFile.defaultProfileFile(),
                ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
    }

    /** Those that trust only the configured certificates; empty for the JVM's own. */
    Optional<TrustManager[]> trustManagers() {
        return variable("AWS_CA_BUNDLE")
                .map(file -> trusting("AWS_CA_BUNDLE", file))
                .or(() -> property("ca_bundle").map(file -> trusting("ca_bundle of profile " + profile, file)));
    }

    /**
     * The first source that is configured, in the SDK's order. The SDK's own chain would go on to the next source after
     * a failure, and report only that none has worked.
     */
    AwsCredentialsProvider credentials() {
        boolean hasKeys = variable("AWS_ACCESS_KEY_ID").isPresent() || System.getProperty("aws.accessKeyId") != null;
        if (!hasKeys && variable("AWS_WEB_IDENTITY_TOKEN_FILE").isPresent()) {
            return explaining("AWS_WEB_IDENTITY_TOKEN_FILE", WebIdentityTokenFileCredentialsProvider.create());
        }
        if (!hasKeys
                && CREDENTIAL_PROPERTIES.stream()
                        .anyMatch(name -> property(name).isPresent())) {
            return explaining(
                    "profile " + profile,
                    ProfileCredentialsProvider.builder()
                            .profileFile(profiles)
                            .profileName(profile)
                            .build());
        }
        if (!hasKeys
                && variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                        .or(() -> variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"))
                        .isPresent()) {
            return explaining(
                    "the container's role",
                    ContainerCredentialsProvider.builder().build());
        }
        AwsCredentialsProvider chain = DefaultCredentialsProvider.builder()
                .profileFile(profiles)
                .profileName(profile)
                .build();
        return () -> resolve(
                chain,
                failure -> CREDENTIALS + ": none found" + missingProfile()
                        + " (expected: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role)");
    }

    private String missingProfile() {
        return variable("AWS_PROFILE").isPresent() && profiles.profile(profile).isEmpty()
                ? ", and there is no profile " + profile
                : "";
    }

    private static AwsCredentialsProvider explaining(String source, AwsCredentialsProvider provider) {
        return () -> resolve(provider, failure -> CREDENTIALS + " of " + source + ": " + causes(failure));
    }

    private static AwsCredentials resolve(AwsCredentialsProvider provider, Function<RuntimeException, String> message) {
        try {
            return provider.resolveCredentials();
        } catch (RuntimeException failed) {
            throw SdkClientException.create(message.apply(failed), failed);
        }
    }

    private static String causes(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = Objects.requireNonNullElse(
                            cause.getMessage(), cause.getClass().getSimpleName())
                    .strip();
            if (text.indexOf(message) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(message);
            }
        }
        return text.toString();
    }

    private static TrustManager[] trusting(String setting, String file) {
        String expected = "a readable PEM file with certificates";
        try (InputStream pem = Files.newInputStream(Path.of(file))) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("" + trusted.size(), certificate);
            }
            Checks.check(trusted.size() > 0, setting, file, expected);
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException(Checks.text(setting, file, expected), unusable);
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    private Optional<String> property(String name) {
        return profiles.profile(profile).flatMap(found -> found.property(name));
    }
}
