package io.quorate.net.tls;

/// A TLS file cannot be used. The message names the file and the reason, without its content.
public final class TlsFileException extends Exception {
  private static final long serialVersionUID = 1;

  TlsFileException(String message) {
    super(message);
  }
}
