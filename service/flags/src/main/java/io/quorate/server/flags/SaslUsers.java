package io.quorate.server.flags;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The users who can log in with SASL on the ports for ZooKeeper's clients.
///
/// @param passwords by name, in clear, because DIGEST-MD5 needs them
public record SaslUsers(Map<String, String> passwords) {
  public static final SaslUsers NONE = new SaslUsers(Map.of());

  public SaslUsers {
    passwords = Map.copyOf(passwords);
  }

  /// Reads lines with a name, a colon and a password.
  ///
  /// @throws FlagException if the file cannot be read, or has other lines
  static SaslUsers read(Path file) {
    Map<String, String> passwords = new HashMap<>();
    try {
      for (String line : Files.readAllLines(file)) {
        int colon = line.indexOf(':');
        if (colon > 0 && colon < line.length() - 1) {
          passwords.put(line.substring(0, colon), line.substring(colon + 1));
        } else if (!line.isBlank()) {
          throw new FlagException(
              "cannot use --%s: a line of %s is not of the form name:password"
                  .formatted(EtcdFlag.ZOOKEEPER_SASL_USERS_FILE.flagName(), file));
        }
      }
    } catch (IOException e) {
      throw new FlagException(
          "cannot use --%s: cannot read %s"
              .formatted(EtcdFlag.ZOOKEEPER_SASL_USERS_FILE.flagName(), file));
    }
    return new SaslUsers(passwords);
  }

  /// Empty if there is no such user.
  public Optional<String> password(String name) {
    return Optional.ofNullable(passwords.get(name));
  }

  /// Without the passwords.
  @Override
  public String toString() {
    return "users " + passwords.keySet();
  }
}
