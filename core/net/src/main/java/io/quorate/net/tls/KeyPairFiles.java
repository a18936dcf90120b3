package io.quorate.net.tls;

import java.nio.file.Path;

/// A PEM file with a certificate and its intermediate certificates, if any, and a PEM file with its
/// private key.
public record KeyPairFiles(Path certificate, Path key) {}
