package io.quorate.zookeeper;

import io.netty.handler.ssl.SslHandler;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Identity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Turns what a client shows about itself into identities.
///
/// @param superDigest name and hash of the user who may do everything
record Proof(Optional<String> superDigest) {
  private static final String IP = "ip";
  private static final String DIGEST = "digest";
  private static final String X509 = "x509";
  private static final Identity SUPER = new Identity("super", "");

  /// The identity that each client has from the start.
  static Identity ofAddress(SocketAddress client) {
    InetAddress address =
        client instanceof InetSocketAddress remote
            ? remote.getAddress()
            : InetAddress.getLoopbackAddress();
    return new Identity(IP, address.getHostAddress());
  }

  /// The subject of the client's certificate, if it has one.
  static List<Identity> ofCertificate(SslHandler tls) {
    try {
      return List.of(new Identity(X509, tls.engine().getSession().getPeerPrincipal().getName()));
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  /// Empty if the client proves nothing.
  ///
  /// @param known what the connection has proved by itself
  List<Identity> check(String scheme, Bytes proof, List<Identity> known) {
    return switch (scheme) {
      case DIGEST -> {
        String digest = digest(proof);
        Identity user = new Identity(DIGEST, digest);
        yield superDigest.filter(digest::equals).isPresent() ? List.of(SUPER, user) : List.of(user);
      }
      case IP, X509 -> known.stream().filter(each -> each.scheme().equals(scheme)).toList();
      default -> List.of();
    };
  }

  /// The user's name, and the hash of name and password that lists of permissions contain.
  private static String digest(Bytes nameAndPassword) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(nameAndPassword.toArray());
      String name = nameAndPassword.toUtf8().split(":", 2)[0];
      return name + ":" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every Java platform has it
    }
  }

  /// The part of an identity that is no secret.
  static String user(Identity identity) {
    return identity.scheme().equals(DIGEST) ? identity.id().split(":", 2)[0] : identity.id();
  }
}
