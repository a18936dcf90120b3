package io.quorate.migrate.zookeeper;

import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;

/// Logs in with SASL as the section `Client` of a JAAS file says, like ZooKeeper's Java client:
/// with DIGEST-MD5 if it has a password, and otherwise with Kerberos.
public final class JaasLogin {
  private static final String SECTION = "Client";
  private static final String SERVICE = "zookeeper";

  private final Configuration configuration;
  private final Map<String, ?> options;

  /// @throws IllegalArgumentException if the file is unreadable or lacks the section
  public JaasLogin(Path file) {
    try {
      this.configuration =
          Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalArgumentException(
          "cannot read the JAAS file %s: %s"
              .formatted(file, String.valueOf(e.getMessage()).replaceAll("\\s+", " ")),
          e);
    }
    AppConfigurationEntry[] entries = configuration.getAppConfigurationEntry(SECTION);
    if (entries == null) {
      throw new IllegalArgumentException(
          "the JAAS file %s has no section %s".formatted(file, SECTION));
    }
    this.options = entries[0].getOptions();
  }

  /// Gets a new Kerberos ticket each time, since a migration may last longer than one.
  void logIn(ZooKeeperClient client, String host) throws IOException {
    if (options.containsKey("password")) {
      client.logIn(
          Sasl.createSaslClient(
              new String[] {"DIGEST-MD5"}, null, SERVICE, "zk-sasl-md5", Map.of(), this::answer));
      return;
    }
    try {
      LoginContext kerberos = new LoginContext(SECTION, null, null, configuration);
      kerberos.login();
      String canonical = InetAddress.getByName(host).getCanonicalHostName();
      var _ =
          Subject.callAs(
              kerberos.getSubject(),
              () -> {
                client.logIn(
                    Sasl.createSaslClient(
                        new String[] {"GSSAPI"}, null, SERVICE, canonical, Map.of(), null));
                return true;
              });
    } catch (LoginException e) {
      throw new IOException("cannot get a Kerberos ticket: " + e.getMessage(), e);
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  private void answer(Callback[] questions) {
    for (Callback question : questions) {
      switch (question) {
        case NameCallback user -> user.setName(String.valueOf(options.get("username")));
        case PasswordCallback secret ->
            secret.setPassword(String.valueOf(options.get("password")).toCharArray());
        case RealmCallback realm -> realm.setText(realm.getDefaultText());
        default -> {} // the mechanism asks for nothing else
      }
    }
  }
}
