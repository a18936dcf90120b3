package io.quorate.net.tls;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A TLS file cannot be used. The message names the file and the reason, without its content.
@API(status = STABLE)
public final class TlsFileException extends Exception {
  private static final long serialVersionUID = 1;

  TlsFileException(String message) {
    super(message);
  }
}
