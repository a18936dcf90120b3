package io.quorate.net.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// The names of the files in a folder that `--certs-dir` names.
///
/// The top folder has both authorities with their keys, and a folder for each member and user. Such
/// a folder has all that its holder needs, and no key of others.
public record CertsLayout(Path folder) {
  /// Signs the certificates of client ports and of users.
  public KeyPairFiles clientAuthority() {
    return pair("ca");
  }

  /// Signs only the certificates of peer ports, so that no user can pose as a member.
  public KeyPairFiles peerAuthority() {
    return pair("peer-ca");
  }

  /// The certificate of a member's client port.
  public KeyPairFiles server() {
    return pair("server");
  }

  /// The certificate of a member's peer port.
  public KeyPairFiles peer() {
    return pair("peer");
  }

  /// The certificate of a user.
  public KeyPairFiles client() {
    return pair("client");
  }

  public Path members() {
    return folder.resolve("members");
  }

  public Path users() {
    return folder.resolve("users");
  }

  public CertsLayout member(String host) {
    return new CertsLayout(members().resolve(fileName(host.toLowerCase(Locale.ROOT))));
  }

  public CertsLayout user(String name) {
    return new CertsLayout(users().resolve(fileName(name)));
  }

  /// The certificate with which a command connects: that of root in a top folder.
  public KeyPairFiles login() {
    return Files.isDirectory(users()) ? user("root").client() : client();
  }

  private KeyPairFiles pair(String name) {
    return new KeyPairFiles(folder.resolve(name + ".pem"), folder.resolve(name + "-key.pem"));
  }

  /// Names are free text. The result is one part of a path, and needs no quotes in a shell.
  private static String fileName(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name is empty");
    }
    return URLEncoder.encode(name, UTF_8).replace("*", "%2A").replaceFirst("^\\.", "%2E");
  }
}
