package io.quorate.cli.route;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;

/// What the server sends back.
///
/// @param status of HTTP
public record Answer(int status, String contentType, Bytes body) {
  private static final int OK = 200;

  public static Answer json(String text) {
    return of(OK, "application/json", text);
  }

  /// Lines of JSON.
  public static Answer lines(String text) {
    return of(OK, "application/x-ndjson", text);
  }

  /// A file to be saved.
  public static Answer html(String text) {
    return of(OK, "text/html", text);
  }

  /// @param reason a sentence that the page can show
  public static Answer error(int status, String reason) {
    return of(status, "application/json", JsonText.object().with("error", reason).toString());
  }

  private static Answer of(int status, String contentType, String text) {
    return new Answer(status, contentType + "; charset=utf-8", Bytes.utf8(text));
  }
}
