package io.quorate.zookeeper;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Identity;
import io.quorate.server.flags.SaslUsers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/// The login of one client with SASL's mechanism DIGEST-MD5. The client proves that it knows a
/// password without sending it.
final class SaslLogin {
  private static final String SCHEME = "sasl";

  /// The names that ZooKeeper's clients expect.
  private static final String PROTOCOL = "zookeeper";

  private static final String SERVER = "zk-sasl-md5";

  private final SaslUsers users;
  private final SaslServer server;
  private boolean hasBegun;

  /// @throws SaslException if this Java does not know the mechanism
  SaslLogin(SaslUsers users) throws SaslException {
    this.users = users;
    SaslServer created =
        Sasl.createSaslServer("DIGEST-MD5", PROTOCOL, SERVER, Map.of(), this::answer);
    if (created == null) {
      throw new SaslException("DIGEST-MD5 is not available");
    }
    this.server = created;
  }

  /// Takes what the client has sent, and returns what it shall get.
  ///
  /// @throws SaslException if the user does not exist or has another password, or if the client
  ///   uses another mechanism. Then it sends the first token; with DIGEST-MD5 the server does
  Optional<Bytes> next(Bytes token) throws SaslException {
    if (!hasBegun && !token.isEmpty()) {
      throw new SaslException("only DIGEST-MD5 is supported, and not Kerberos (GSSAPI)");
    }
    hasBegun = true;
    return Optional.ofNullable(server.evaluateResponse(token.toArray())).map(Bytes::wrap);
  }

  boolean isComplete() {
    return server.isComplete();
  }

  /// What the client has proved so far.
  List<Identity> identities() {
    return isComplete() ? List.of(new Identity(SCHEME, server.getAuthorizationID())) : List.of();
  }

  private void answer(Callback[] questions) {
    String name = "";
    for (Callback question : questions) {
      switch (question) {
        case RealmCallback realm -> realm.setText(realm.getDefaultText());
        case NameCallback user -> {
          name = user.getDefaultName();
          user.setName(name);
        }
        case PasswordCallback secret ->
            users.password(name).map(String::toCharArray).ifPresent(secret::setPassword);
        case AuthorizeCallback wish ->
            wish.setAuthorized(wish.getAuthenticationID().equals(wish.getAuthorizationID()));
        default -> {} // the mechanism asks for nothing else
      }
    }
  }
}
