package io.quorate.net.tls;

import static org.apiguardian.api.API.Status.STABLE;

import java.nio.file.Path;
import org.apiguardian.api.API;

/// A PEM file with a certificate and its intermediate certificates, if any, and a PEM file with its
/// private key.
@API(status = STABLE)
public record KeyPairFiles(Path certificate, Path key) {}
