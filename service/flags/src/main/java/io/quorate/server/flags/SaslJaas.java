package io.quorate.server.flags;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/// The logins in the server's section of ZooKeeper's JAAS file. No login module is loaded.
///
/// @param service the first component of the server's Kerberos principal
record SaslJaas(SaslUsers users, Optional<Path> keytab, Optional<String> service) {
  /// The name that ZooKeeper reserves for its administrator.
  static final String SUPERUSER = "super";

  private static final String USER = "user_";
  private static final Pattern LINE = Pattern.compile("Line ([0-9]+)");

  /// @param superPassword replaces the password of [#SUPERUSER]
  /// @throws FlagException if the file cannot be read, or lets nobody log in
  static SaslJaas read(Path file, String section, Optional<String> superPassword) {
    Map<String, String> options = options(file, section);
    Map<String, String> passwords = new HashMap<>();
    options.forEach((key, value) -> {
      if (key.startsWith(USER)) {
        passwords.put(key.substring(USER.length()), value);
      }
    });
    superPassword.ifPresent(password -> passwords.replace(SUPERUSER, password));
    Optional<Path> keytab =
        Optional.ofNullable(options.get("keyTab"))
            .map(name -> LogOptions.path(name, file.toString()));
    if (passwords.isEmpty() && keytab.isEmpty()) {
      throw unusable(file, "needs keyTab or user_NAME in its section " + section);
    }
    return new SaslJaas(
        new SaslUsers(passwords),
        keytab,
        Optional.ofNullable(options.get("principal"))
            .filter(name -> !name.equals("*"))
            .map(name -> name.split("[/@]", 2)[0]));
  }

  private static Map<String, String> options(Path file, String section) {
    AppConfigurationEntry[] entries = parse(file).getAppConfigurationEntry(section);
    if (entries == null) {
      throw unusable(file, "has no section " + section);
    }
    Map<String, String> options = new HashMap<>();
    for (AppConfigurationEntry entry : entries) {
      entry.getOptions().forEach((key, value) -> options.put(key, String.valueOf(value)));
    }
    return options;
  }

  private static Configuration parse(Path file) {
    if (!Files.isReadable(file)) {
      throw unusable(file, "does not exist, or is not readable for this user");
    }
    try {
      return Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    } catch (NoSuchAlgorithmException e) {
      // The parser's message may quote a password.
      Matcher line = LINE.matcher(String.valueOf(e.getCause()));
      throw unusable(
          file,
          line.find()
              ? "has a syntax error in line " + line.group(1)
              : "has a syntax error, or names a system property that is not set");
    }
  }

  private static FlagException unusable(Path file, String problem) {
    return new FlagException("cannot use --zookeeper-jaas-file: %s %s".formatted(file, problem));
  }
}
