package dev.skein.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;

/** Each profile here fails or succeeds without a network. */
class AwsSettingsTest {

    @TempDir
    Path directory;

    @Test
    void theBundleOfTheVariableOrElseOfTheProfileIsAllThatIsTrusted() throws IOException, CertificateException {
        Path ofProfile = authority("profile");
        Path ofVariable = authority("variable");
        String config = "ca_bundle = " + ofProfile;

        assertEquals(certificates(ofProfile), trusted(settings(Map.of(), config)));
        assertEquals(
                certificates(ofVariable), trusted(settings(Map.of("AWS_CA_BUNDLE", ofVariable.toString()), config)));
        assertTrue(settings(Map.of(), "").trustManagers().isEmpty());
    }

    @Test
    void aBundleWithoutCertificatesIsNamed() throws IOException {
        for (Path file : List.of(directory.resolve("missing"), Files.createFile(directory.resolve("empty")))) {
            AwsSettings settings = settings(Map.of("AWS_CA_BUNDLE", file.toString()), "");
            assertEquals(
                    "AWS_CA_BUNDLE: " + file + " (expected: a readable PEM file with certificates)",
                    assertThrows(IllegalArgumentException.class, settings::trustManagers)
                            .getMessage());
        }
    }

    @Test
    void aProfileProvidesItsKeys() {
        AwsSettings settings = settings(Map.of(), "aws_access_key_id = operator\naws_secret_access_key = unused");
        assertEquals("operator", settings.credentials().resolveCredentials().accessKeyId());
    }

    @Test
    void aFailingProfileIsReportedWithItsCause() {
        String message = failure("role_arn = arn:aws:iam::1:role/backups\nsource_profile = absent");
        assertTrue(message.startsWith("AWS credentials of profile backups: ") && message.contains("absent"), message);
    }

    @Test
    void anSsoProfileGetsAsFarAsItsMissingToken() {
        String session = UUID.randomUUID().toString();
        String message = failure("""
                sso_session = %s
                sso_account_id = 1
                sso_role_name = backups
                [sso-session %s]
                sso_region = us-east-1
                sso_start_url = https://127.0.0.1/start
                """.formatted(session, session));
        assertTrue(message.contains("token") && !message.contains("class path"), message);
    }

    private static String failure(String config) {
        return assertThrows(
                        SdkClientException.class,
                        () -> settings(Map.of(), config).credentials().resolveCredentials())
                .getMessage();
    }

    private static AwsSettings settings(Map<String, String> environment, String config) {
        ProfileFile profiles = ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content(new ByteArrayInputStream(("[profile backups]\n" + config).getBytes(StandardCharsets.UTF_8)))
                .build();
        return new AwsSettings(environment, profiles, "backups");
    }

    private static Path authority(String name) {
        return Path.of("src/test/resources/authorities", name + ".pem").toAbsolutePath();
    }

    private static List<?> certificates(Path pem) throws IOException, CertificateException {
        return List.copyOf(CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Files.readAllBytes(pem))));
    }

    private static List<X509Certificate> trusted(AwsSettings settings) {
        return List.of(((X509TrustManager) settings.trustManagers().orElseThrow()[0]).getAcceptedIssuers());
    }
}
