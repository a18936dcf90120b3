package io.quorate.net.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The TLS contexts for one version of the files.
final class TlsContexts {
  /// A resumed session does not send a certificate again, so sessions must end soon after a
  /// certificate expires or is revoked. Changed files end all sessions at once.
  private static final Duration SESSION = Duration.ofMinutes(5);

  private final TlsOptions options;
  private final Supplier<SslProvider> provider;
  private final TlsFiles files;
  private final Optional<SslContext> acceptor;
  private @Nullable SslContext dialer;

  private TlsContexts(
      TlsOptions options, Supplier<SslProvider> provider, TlsFiles files, ClientAuth clientAuth)
      throws SSLException {
    this.options = options;
    this.provider = provider;
    this.files = files;
    this.acceptor =
        files.own().isPresent()
            ? Optional.of(acceptor(files.own().get(), clientAuth))
            : Optional.empty();
  }

  static TlsContexts read(
      TlsOptions options, Optional<KeyStores> stores, Supplier<SslProvider> provider)
      throws TlsFileException {
    TlsFiles files = TlsFiles.read(options);
    if (stores.isPresent()) {
      files = files.with(stores.get());
    }
    ClientAuth clientAuth =
        stores.filter(KeyStores::admitsAnonymous).isPresent()
            ? ClientAuth.OPTIONAL
            : ClientAuth.REQUIRE;
    try {
      return new TlsContexts(options, provider, files, clientAuth);
    } catch (SSLException e) {
      throw new TlsFileException(
          "the certificate and key in %s are of no use: %s"
              .formatted(
                  stores.isPresent() ? stores.get().own() : options.own(), TlsFailure.reason(e)));
    }
  }

  TlsFiles files() {
    return files;
  }

  /// @throws IllegalStateException without a certificate
  SslContext acceptor() {
    return acceptor.orElseThrow(
        () -> new IllegalStateException("no server certificate is configured"));
  }

  /// Created when it is first used: a server that only accepts connections does not need it.
  synchronized SslContext dialer() throws SSLException {
    if (dialer == null) {
      dialer = dialer(provider.get());
    }
    return dialer;
  }

  /// As [#dialer()], for clients of Java's library.
  SSLSocketFactory sockets() throws SSLException {
    return ((JdkSslContext) dialer(SslProvider.JDK)).context().getSocketFactory();
  }

  private SslContext dialer(SslProvider chosen) throws SSLException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    files.dialing().ifPresent(pair -> builder.keyManager(FixedKeyManager.of(pair)));
    switch (options.trust()) {
      case VERIFIED -> builder.trustManager(check());
      case ANYBODY -> builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    }
    // The check looks at the host name itself.
    return build(builder.endpointIdentificationAlgorithm(null), chosen);
  }

  private SslContext acceptor(TlsFiles.KeyPair own, ClientAuth clientAuth) throws SSLException {
    SslContextBuilder builder = SslContextBuilder.forServer(FixedKeyManager.of(own));
    if (!files.authorities().isEmpty()) {
      builder.clientAuth(clientAuth).trustManager(check());
    }
    return build(builder, provider.get());
  }

  private CertificateCheck check() {
    return new CertificateCheck(files.judge(), files.revoked(), options.allowed());
  }

  private SslContext build(SslContextBuilder builder, SslProvider chosen) throws SSLException {
    builder
        .sslProvider(chosen)
        .protocols(
            Arrays.stream(TlsVersion.values())
                .filter(version -> version.compareTo(options.oldest()) >= 0)
                .filter(version -> version.compareTo(options.newest()) <= 0)
                .map(TlsVersion::protocol)
                .toList())
        .ciphers(CipherSuites.of(options.cipherSuites()), SupportedCipherSuiteFilter.INSTANCE)
        .sessionTimeout(SESSION.toSeconds());
    if (!options.applicationProtocols().isEmpty()) {
      builder.applicationProtocolConfig(
          new ApplicationProtocolConfig(
              Protocol.ALPN,
              SelectorFailureBehavior.NO_ADVERTISE,
              SelectedListenerFailureBehavior.ACCEPT,
              options.applicationProtocols()));
    }
    return builder.build();
  }
}
