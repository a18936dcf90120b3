package io.quorate.archivelibraries;

import io.quorate.archive.store.StoreRefusedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.utils.SystemSetting;

/// The variables and the profile, as Amazon's command line reads them. The SDK for Java knows
/// neither a CA bundle nor `AWS_DEFAULT_REGION`. An empty value counts as none.
final class AwsSettings {
  private static final String DEFAULT_PROFILE = "default";

  private final Map<String, String> variables;
  private final ProfileFile profiles;

  AwsSettings(Map<String, String> variables) throws StoreRefusedException {
    this.variables = variables;
    try {
      this.profiles = ProfileFile.defaultProfileFile();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new StoreRefusedException(
          "cannot read the profiles in ~/.aws, AWS_CONFIG_FILE or AWS_SHARED_CREDENTIALS_FILE: "
              + e.getMessage());
    }
  }

  Optional<String> get(SystemSetting setting) {
    return text(Optional.ofNullable(System.getProperty(setting.property())))
        .or(() -> variable(setting.environmentVariable()));
  }

  String profileName() {
    return get(ProfileFileSystemSetting.AWS_PROFILE).orElse(DEFAULT_PROFILE);
  }

  boolean lacksChosenProfile() {
    return profile().isEmpty() && !profileName().equals(DEFAULT_PROFILE);
  }

  Optional<String> ofProfile(String property) {
    return text(profile().flatMap(profile -> profile.property(property)));
  }

  Optional<Region> region() {
    return get(SdkSystemSetting.AWS_REGION)
        .or(() -> variable("AWS_DEFAULT_REGION"))
        .or(() -> ofProfile("region"))
        .map(Region::of);
  }

  Optional<Path> caBundle() {
    return variable("AWS_CA_BUNDLE")
        .or(() -> ofProfile("ca_bundle"))
        .map(file ->
            file.startsWith("~/")
                ? Path.of(variable("HOME").orElse("~"), file.substring(2))
                : Path.of(file));
  }

  private Optional<Profile> profile() {
    return profiles.profile(profileName());
  }

  private Optional<String> variable(String name) {
    return text(Optional.ofNullable(variables.get(name)));
  }

  private static Optional<String> text(Optional<String> value) {
    return value.map(String::strip).filter(text -> !text.isEmpty());
  }
}
