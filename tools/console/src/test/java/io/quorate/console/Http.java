package io.quorate.console;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Sends requests with any headers. The JDK's client does not let a program choose all of them.
final class Http {
  private static final int TIMEOUT_MILLIS = 10_000;

  private final URI address;
  private final List<String> headers = new ArrayList<>();

  /// @param address of the start page
  Http(URI address) {
    this.address = address;
    headers.add("Connection: close");
  }

  Http header(String name, String value) {
    headers.add(name + ": " + value);
    return this;
  }

  Http host() {
    return header("Host", address.getAuthority());
  }

  /// With the key that the address contains.
  Http key() {
    return header("Quorate-Key", address.getFragment().substring("key=".length()));
  }

  /// The whole answer as text, its status line first.
  String get(String path) throws IOException {
    return send("GET", path, "");
  }

  String post(String path, String body) throws IOException {
    return header("Content-Length", String.valueOf(body.length())).send("POST", path, body);
  }

  private String send(String method, String path, String body) throws IOException {
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      String request =
          "%s %s HTTP/1.1\r\n%s\r\n\r\n%s"
              .formatted(method, path, String.join("\r\n", headers), body);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
