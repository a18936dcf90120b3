package io.quorate.archivelibraries;

import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ACCESS_KEY_ID;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ROLE_ARN;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ROLE_SESSION_NAME;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_SECRET_ACCESS_KEY;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_SESSION_TOKEN;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE;

import io.quorate.archive.store.StoreRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The first source of credentials that is configured, in the SDK's order. The SDK's own chain goes
/// on after a failure, so that a pod whose role is refused would act as its node, or seem to have
/// no role.
final class CredentialSource implements AwsCredentialsProvider, SdkAutoCloseable {
  private final String name;
  private final AwsCredentialsProvider provider;
  private final Runnable closing;

  private CredentialSource(String name, AwsCredentialsProvider provider, Runnable closing) {
    this.name = name;
    this.provider = provider;
    this.closing = closing;
  }

  /// Sends no request yet.
  static CredentialSource choose(AwsSettings settings, Region region, SdkHttpClient http)
      throws StoreRefusedException {
    if (hasAny(settings, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY)) {
      return keys(settings);
    }
    if (hasAny(settings, AWS_WEB_IDENTITY_TOKEN_FILE)) {
      return webIdentity(settings, region, http);
    }
    String profile = settings.profileName();
    if (settings.lacksChosenProfile()) {
      throw new StoreRefusedException(
          "AWS_PROFILE names the profile %s, which does not exist".formatted(profile));
    }
    if (profileHasAny(settings, "aws_access_key_id", "role_arn", "credential_process")) {
      var provider =
          ProfileCredentialsProvider.builder()
              .profileFile(ProfileFileSupplier.defaultSupplier())
              .profileName(profile)
              .build();
      return new CredentialSource("the profile " + profile, provider, provider::close);
    }
    if (profileHasAny(settings, "sso_session", "sso_start_url", "login_session")) {
      throw new StoreRefusedException(
          "the profile %s needs an interactive login, which is not supported; set the variables that 'aws configure export-credentials --format env' prints"
              .formatted(profile));
    }
    if (hasAny(
        settings, AWS_CONTAINER_CREDENTIALS_FULL_URI, AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)) {
      var provider = ContainerCredentialsProvider.builder().build();
      return new CredentialSource("the role of the pod or container", provider, provider::close);
    }
    var provider = InstanceProfileCredentialsProvider.create();
    return new CredentialSource("the role of the machine", provider, provider::close);
  }

  private static CredentialSource keys(AwsSettings settings) throws StoreRefusedException {
    String id = require(settings, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY);
    String secret = require(settings, AWS_SECRET_ACCESS_KEY, AWS_ACCESS_KEY_ID);
    AwsCredentials keys =
        settings
            .get(AWS_SESSION_TOKEN)
            .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
            .orElseGet(() -> AwsBasicCredentials.create(id, secret));
    return new CredentialSource(
        "AWS_ACCESS_KEY_ID", StaticCredentialsProvider.create(keys), () -> {});
  }

  /// With a client of our own, because that of the SDK would lack the CA bundle.
  private static CredentialSource webIdentity(
      AwsSettings settings, Region region, SdkHttpClient http) throws StoreRefusedException {
    String role = require(settings, AWS_ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE);
    Path token = Path.of(settings.get(AWS_WEB_IDENTITY_TOKEN_FILE).orElseThrow());
    StsClient sts =
        StsClient.builder()
            .httpClient(http)
            .region(region)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .build();
    var provider =
        StsWebIdentityTokenFileCredentialsProvider.builder()
            .stsClient(sts)
            .roleArn(role)
            .roleSessionName(settings.get(AWS_ROLE_SESSION_NAME).orElse("quorate"))
            .webIdentityTokenFile(token)
            .build();
    return new CredentialSource(
        "the role %s with the token in %s".formatted(role, token),
        provider,
        () -> {
          provider.close();
          sts.close();
        });
  }

  private static boolean hasAny(AwsSettings settings, SdkSystemSetting... variables) {
    return Stream.of(variables).anyMatch(variable -> settings.get(variable).isPresent());
  }

  private static boolean profileHasAny(AwsSettings settings, String... properties) {
    return Stream.of(properties).anyMatch(property -> settings.ofProfile(property).isPresent());
  }

  private static String require(
      AwsSettings settings, SdkSystemSetting needed, SdkSystemSetting present)
      throws StoreRefusedException {
    return settings
        .get(needed)
        .orElseThrow(() ->
            new StoreRefusedException(
                "%s is set, but %s is not; set both or neither".formatted(present, needed)));
  }

  /// For messages. It has no secret.
  String name() {
    return name;
  }

  /// @throws UncheckedIOException with a [StoreRefusedException] unless the failure may pass
  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return provider.resolveCredentials();
    } catch (RuntimeException e) {
      throw new UncheckedIOException(explain(new SdkFailure(e)));
    }
  }

  private IOException explain(SdkFailure failure) {
    String message = "cannot get credentials from %s: %s".formatted(name, failure.reason());
    // Outside of Amazon's cloud, the machine's service never answers.
    if (provider instanceof InstanceProfileCredentialsProvider) {
      return new StoreRefusedException(
          "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the process a role (%s)"
              .formatted(message));
    }
    return failure.isRemote() && !failure.isPermanent()
        ? new IOException(message)
        : new StoreRefusedException(message);
  }

  @Override
  public void close() {
    closing.run();
  }
}
