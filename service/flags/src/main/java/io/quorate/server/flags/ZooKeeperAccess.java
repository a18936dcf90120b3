package io.quorate.server.flags;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// How ZooKeeper's clients authenticate, and who may do everything.
///
/// @param saslUsers the users who can log in with DIGEST-MD5
/// @param superDigest name and hash of a superuser, as in ACLs
/// @param x509Superuser the subject of a certificate
/// @param requiredSchemes a client needs an identity of one of them; empty if it needs none
/// @param skipsAcls whether every client may do everything
public record ZooKeeperAccess(
    SaslUsers saslUsers,
    Optional<Kerberos> kerberos,
    Optional<String> superDigest,
    List<String> saslSuperusers,
    Optional<String> x509Superuser,
    List<String> requiredSchemes,
    boolean skipsAcls) {
  private static final int KEYTAB_FIRST_BYTE = 5;

  /// Logins with GSSAPI.
  ///
  /// @param service the first part of this server's principals
  /// @param removesHost whether names that a rule maps lose their host
  /// @param removesRealm whether they lose their realm
  public record Kerberos(
      Path keytab,
      String service,
      SaslNameRules rules,
      boolean removesHost,
      boolean removesRealm) {}

  public ZooKeeperAccess {
    saslSuperusers = List.copyOf(saslSuperusers);
    requiredSchemes = List.copyOf(requiredSchemes);
  }

  static ZooKeeperAccess from(ServerFlags flags) {
    Optional<SaslJaas> jaas =
        flags.file(EtcdFlag.ZOOKEEPER_JAAS_FILE).map(file -> jaas(file, flags));
    String service =
        jaas.flatMap(SaslJaas::service)
            .filter(_ -> !flags.isGiven(EtcdFlag.ZOOKEEPER_KERBEROS_SERVICE))
            .orElse(flags.text(EtcdFlag.ZOOKEEPER_KERBEROS_SERVICE));
    ZooKeeperAccess access =
        new ZooKeeperAccess(
            flags
                .file(EtcdFlag.ZOOKEEPER_SASL_USERS_FILE)
                .map(SaslUsers::read)
                .or(() -> jaas.map(SaslJaas::users))
                .orElse(SaslUsers.NONE),
            flags
                .file(EtcdFlag.ZOOKEEPER_KERBEROS_KEYTAB)
                .map(keytab -> checked(keytab, "--zookeeper-kerberos-keytab"))
                .or(() ->
                    jaas.flatMap(SaslJaas::keytab)
                        .map(keytab -> checked(keytab, "the keyTab of --zookeeper-jaas-file")))
                .map(keytab -> kerberos(keytab, service, flags)),
            given(flags, EtcdFlag.ZOOKEEPER_SUPER_DIGEST),
            Stream.concat(
                    flags.list(EtcdFlag.ZOOKEEPER_SASL_SUPERUSERS).stream(),
                    jaas.map(_ -> SaslJaas.SUPERUSER).stream())
                .toList(),
            given(flags, EtcdFlag.ZOOKEEPER_X509_SUPERUSER),
            flags.list(EtcdFlag.ZOOKEEPER_REQUIRE_AUTH),
            flags.bool(EtcdFlag.ZOOKEEPER_SKIP_ACL));
    access.requiredSchemes.forEach(scheme -> access.requireUsable(scheme, flags));
    return access;
  }

  private static Optional<String> given(ServerFlags flags, EtcdFlag flag) {
    return Optional.of(flags.text(flag)).filter(text -> !text.isEmpty());
  }

  private static SaslJaas jaas(Path file, ServerFlags flags) {
    return SaslJaas.read(
        file,
        flags.zooCfg().flatMap(ZooCfg::jaasSection).orElse("Server"),
        flags.zooCfg().flatMap(ZooCfg::superPassword));
  }

  private static Path checked(Path keytab, String source) {
    try (InputStream in = Files.newInputStream(keytab)) {
      if (in.read() != KEYTAB_FIRST_BYTE) {
        throw new FlagException("cannot use %s: %s is not a keytab".formatted(source, keytab));
      }
    } catch (IOException e) {
      throw new FlagException("cannot use %s: %s".formatted(source, Reason.of(keytab, e)));
    }
    return keytab;
  }

  private static Kerberos kerberos(Path keytab, String service, ServerFlags flags) {
    return new Kerberos(
        keytab,
        service,
        new SaslNameRules(flags.text(EtcdFlag.ZOOKEEPER_KERBEROS_AUTH_TO_LOCAL)),
        flags.bool(EtcdFlag.ZOOKEEPER_KERBEROS_REMOVE_HOST),
        flags.bool(EtcdFlag.ZOOKEEPER_KERBEROS_REMOVE_REALM));
  }

  private void requireUsable(String scheme, ServerFlags flags) {
    String problem =
        switch (scheme) {
          case "digest" -> "";
          case "sasl" ->
              hasSasl()
                  ? ""
                  : "needs --zookeeper-kerberos-keytab, --zookeeper-sasl-users-file or --zookeeper-jaas-file";
          case "x509" ->
              flags.isGiven(EtcdFlag.ZOOKEEPER_TLS_LISTEN)
                      && (flags.isGiven(EtcdFlag.TRUSTED_CA_FILE)
                          || ZooKeeperTls.of(flags)
                              .flatMap(tls -> tls.stores().trusted())
                              .isPresent())
                  ? ""
                  : "needs --zookeeper-tls-listen and --trusted-ca-file, or a trust store in zoo.cfg";
          default -> "is unknown; use sasl, digest or x509";
        };
    if (!problem.isEmpty()) {
      throw new FlagException(
          "--zookeeper-require-auth: the scheme %s %s"
              .formatted(FlagParser.quote(scheme), problem));
    }
  }

  /// Whether anybody can log in with SASL.
  public boolean hasSasl() {
    return kerberos.isPresent() || !saslUsers.passwords().isEmpty();
  }

  /// Without secrets.
  @Override
  public String toString() {
    return "%s, Kerberos %s, required schemes %s".formatted(saslUsers, kerberos, requiredSchemes);
  }
}
