package io.quorate.zookeeper.login;

import io.quorate.bytes.Bytes;
import io.quorate.server.flags.SaslUsers;
import io.quorate.server.flags.ZooKeeperAccess;
import io.quorate.server.flags.ZooKeeperAccess.Kerberos;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The login of one client with SASL: with Kerberos (GSSAPI), or with a password (DIGEST-MD5).
///
/// ZooKeeper's protocol does not name the mechanism. With GSSAPI the client sends the first token,
/// and with DIGEST-MD5 the server does.
final class SaslLogin {
  /// The names that ZooKeeper's clients expect with DIGEST-MD5.
  private static final String PROTOCOL = "zookeeper";

  private static final String SERVER = "zk-sasl-md5";

  private final SaslServer server;
  private String claimedUser = "";

  private SaslLogin(SaslServer server) {
    this.server = server;
  }

  private SaslLogin(SaslUsers users) throws SaslException {
    this.server = server("DIGEST-MD5", PROTOCOL, SERVER, questions -> answer(questions, users));
  }

  /// @param first the client's first token, which [#next] must get, too
  /// @throws SaslException if the server does not offer the client's mechanism
  static SaslLogin begin(ZooKeeperAccess access, Bytes first) throws SaslException {
    if (first.isEmpty()) {
      return new SaslLogin(access.saslUsers());
    }
    Kerberos kerberos =
        access
            .kerberos()
            .orElseThrow(() ->
                new SaslException(
                    "the client uses Kerberos (GSSAPI), which needs --zookeeper-kerberos-keytab"));
    Subject keys = new Subject();
    keys.getPrivateCredentials().add(KeyTab.getUnboundInstance(kerberos.keytab().toFile()));
    try {
      // Without a host, any principal of the service in the keytab is accepted.
      return new SaslLogin(
          Subject.callAs(
              keys,
              () ->
                  server(
                      "GSSAPI",
                      kerberos.service(),
                      null,
                      questions -> authorize(questions, kerberos))));
    } catch (CompletionException e) {
      throw new SaslException("cannot use the keytab", e.getCause());
    }
  }

  private static SaslServer server(
      String mechanism, String service, @Nullable String host, CallbackHandler handler)
      throws SaslException {
    SaslServer created = Sasl.createSaslServer(mechanism, service, host, Map.of(), handler);
    if (created == null) {
      throw new SaslException("this Java has no " + mechanism);
    }
    return created;
  }

  /// Takes what the client has sent, and returns what it shall get.
  ///
  /// @throws SaslException if the client does not prove who it is
  Optional<Bytes> next(Bytes token) throws SaslException {
    return Optional.ofNullable(server.evaluateResponse(token.toArray())).map(Bytes::wrap);
  }

  /// The name of the client in ACLs; empty until the login is complete.
  Optional<String> user() {
    return server.isComplete() ? Optional.of(server.getAuthorizationID()) : Optional.empty();
  }

  /// The name that the client has sent with a password, right or wrong; empty with Kerberos.
  String claimedUser() {
    return claimedUser;
  }

  private void answer(Callback[] questions, SaslUsers users) {
    for (Callback question : questions) {
      switch (question) {
        case RealmCallback realm -> realm.setText(realm.getDefaultText());
        case NameCallback user -> {
          claimedUser = user.getDefaultName();
          user.setName(claimedUser);
        }
        case PasswordCallback secret ->
            users.password(claimedUser).map(String::toCharArray).ifPresent(secret::setPassword);
        case AuthorizeCallback wish ->
            wish.setAuthorized(wish.getAuthenticationID().equals(wish.getAuthorizationID()));
        default -> {} // the mechanism asks for nothing else
      }
    }
  }

  /// A client is who its ticket names, whomever it asks to be.
  private static void authorize(Callback[] questions, Kerberos kerberos) {
    for (Callback question : questions) {
      if (question instanceof AuthorizeCallback wish) {
        wish.setAuthorized(true);
        wish.setAuthorizedID(userOf(wish.getAuthenticationID(), defaultRealm(), kerberos));
      }
    }
  }

  /// A principal that no rule maps keeps its whole name. Otherwise it could pass for a local user.
  static String userOf(String principal, String defaultRealm, Kerberos kerberos) {
    String[] nameAndRealm = principal.split("@", -1);
    if (nameAndRealm.length != 2) {
      return principal;
    }
    List<String> components = List.of(nameAndRealm[0].split("/", -1));
    String host =
        kerberos.removesHost() ? "" : nameAndRealm[0].substring(components.getFirst().length());
    String realm = kerberos.removesRealm() ? "" : "@" + nameAndRealm[1];
    return kerberos
        .rules()
        .shortName(components, nameAndRealm[1], defaultRealm)
        .map(name -> name + host + realm)
        .orElse(principal);
  }

  /// Empty if Kerberos has no configuration on this machine, which a server does not need.
  private static String defaultRealm() {
    try {
      return new KerberosPrincipal("anybody").getRealm();
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
