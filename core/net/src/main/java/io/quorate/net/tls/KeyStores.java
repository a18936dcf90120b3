package io.quorate.net.tls;

import java.util.Optional;

/// Key stores that replace the certificate and the authorities of [TlsOptions].
///
/// @param trusted the authorities of clients
/// @param admitsAnonymous whether a client may come without a certificate despite `trusted`
public record KeyStores(
    KeyStoreFile own, Optional<KeyStoreFile> trusted, boolean admitsAnonymous) {}
