package io.quorate.zookeeper.login;

import io.netty.util.NetUtil;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Identity;
import io.quorate.memory.Account;
import io.quorate.server.call.audit.AuditLine.Result;
import io.quorate.server.flags.Reason;
import io.quorate.server.flags.ZooKeeperAccess;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/// What the client of a connection has proved about itself.
///
/// Changed on the connection's event loop, and read by any thread.
public final class ClientIdentities {
  private static final String IP = "ip";
  private static final String DIGEST = "digest";
  private static final String X509 = "x509";
  private static final String SASL = "sasl";
  private static final Identity SUPER = new Identity("super", "");

  /// Has the rights of [#SUPER], and is not shown to the client.
  private static final Identity WITHOUT_ACLS = new Identity("super", "skipACL");

  private static final int COUNT_MAX = 1000;

  /// The memory of an identity besides its name.
  private static final int IDENTITY_BYTES = 100;

  private final ZooKeeperAccess access;
  private final Account memory;
  private final TreeAudit audit;
  private final String ip;
  private volatile List<Identity> all;
  private @Nullable SaslLogin login;

  /// The client has not proved what it claims.
  public static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    RefusedException(String reason) {
      super(reason);
    }
  }

  public ClientIdentities(
      ZooKeeperAccess access, InetAddress client, Account memory, TreeAudit audit) {
    this.access = access;
    this.memory = memory;
    this.audit = audit;
    this.ip = NetUtil.toAddressString(client);
    Identity address = new Identity(IP, client.getHostAddress());
    this.all = access.skipsAcls() ? List.of(address, WITHOUT_ACLS) : List.of(address);
  }

  /// The same list until the client proves more.
  public List<Identity> all() {
    return all;
  }

  /// Whether the client has an identity of a required scheme, or needs none.
  public boolean suffice() {
    return access.requiredSchemes().isEmpty()
        || all.stream().anyMatch(each -> access.requiredSchemes().contains(each.scheme()));
  }

  /// Adds the subject of the client's certificate, if it has one.
  public void addCertificate(SSLSession tls) {
    try {
      String subject = tls.getPeerPrincipal().getName();
      addVerified(
          new Identity(X509, subject), access.x509Superuser().filter(subject::equals).isPresent());
    } catch (SSLPeerUnverifiedException _) {
      // the port does not ask for certificates
    }
  }

  public void authenticate(String scheme, Bytes proof) throws RefusedException {
    requireRoom();
    if (scheme.equals(DIGEST)) {
      String digest = digest(proof);
      boolean isSuperuser = access.superDigest().filter(digest::equals).isPresent();
      // A proof without a colon may be a password alone.
      String name = proof.toUtf8().contains(":") ? digest.split(":", 2)[0] : "";
      audit.logLogin(ip, new Identity(DIGEST, name), isSuperuser, Result.SUCCESS);
      add(new Identity(DIGEST, digest), isSuperuser);
    } else if (!(scheme.equals(IP) || scheme.equals(X509))
        || all.stream().noneMatch(each -> each.scheme().equals(scheme))) {
      audit.logLogin(ip, new Identity(scheme, ""), false, Result.FAILURE);
      throw new RefusedException("it has proved nothing with the scheme " + scheme);
    }
  }

  /// Takes a step of a login with SASL, and returns what the client shall get. If nobody can log
  /// in, the client goes on without a login, as in ZooKeeper.
  public Optional<Bytes> logIn(Bytes token) throws RefusedException {
    if (!access.hasSasl()) {
      return Optional.empty();
    }
    requireRoom();
    try {
      SaslLogin current = login == null ? SaslLogin.begin(access, token) : login;
      Optional<Bytes> next = current.next(token);
      current
          .user()
          .ifPresent(user ->
              addVerified(new Identity(SASL, user), access.saslSuperusers().contains(user)));
      login = current.user().isPresent() ? null : current;
      return next;
    } catch (SaslException e) {
      audit.logLogin(
          ip, new Identity(SASL, login == null ? "" : login.claimedUser()), false, Result.FAILURE);
      throw new RefusedException("its login with SASL was refused: " + Reason.of(e));
    }
  }

  private void requireRoom() throws RefusedException {
    if (all.size() >= COUNT_MAX) {
      throw new RefusedException("it has proved %d identities".formatted(COUNT_MAX));
    }
  }

  private void addVerified(Identity identity, boolean isSuperuser) {
    audit.logLogin(ip, identity, true, Result.SUCCESS);
    add(identity, isSuperuser);
  }

  private void add(Identity identity, boolean isSuperuser) {
    if (!all.contains(identity)) {
      memory.add(IDENTITY_BYTES + 2L * identity.id().length());
      all =
          Stream.concat(
                  all.stream(), isSuperuser ? Stream.of(SUPER, identity) : Stream.of(identity))
              .distinct()
              .toList();
    }
  }

  /// The user's name, and the hash of name and password that ACLs contain.
  private static String digest(Bytes nameAndPassword) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(nameAndPassword.toArray());
      String name = nameAndPassword.toUtf8().split(":", 2)[0];
      return name + ":" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every Java platform has it
    }
  }

  /// The identities as their client sees them: without the hashes of passwords.
  public static List<Identity> shown(List<Identity> identities) {
    return identities.stream()
        .filter(each -> !each.equals(WITHOUT_ACLS))
        .map(each ->
            each.scheme().equals(DIGEST) ? new Identity(DIGEST, each.id().split(":", 2)[0]) : each)
        .toList();
  }

  /// The identities as logs and operators see them. A digest login without a colon is left out,
  /// because its name is its whole secret.
  public static List<Identity> logged(List<Identity> identities) {
    return shown(identities.stream().filter(each -> !isPasswordAlone(each)).toList());
  }

  private static boolean isPasswordAlone(Identity identity) {
    return identity.scheme().equals(DIGEST)
        && digest(Bytes.utf8(identity.id().split(":", 2)[0])).equals(identity.id());
  }
}
