package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.URI;
import java.util.List;

/// Decides which web pages may use the server (`--cors`).
///
/// A browser sends requests to any address that a page names, also to a member that only the user
/// can reach. So, unlike etcd, the server refuses requests of pages from other origins, unless
/// their origin is listed. Programs other than browsers send no origin.
public final class Origins {
  private static final String METHODS = "POST, GET, OPTIONS, PUT, DELETE";
  private static final String HEADERS = "accept, content-type, authorization, quorate-keyspace";

  private final List<String> allowed;

  /// @param allowed origins such as `https://ui.example.com`; `*` for all
  public Origins(List<String> allowed) {
    this.allowed = List.copyOf(allowed);
  }

  boolean admit(HttpHeaders request) {
    String origin = request.get(HttpHeaderNames.ORIGIN);
    return origin == null || isListed(origin) || isOwn(origin, request);
  }

  private boolean isListed(String origin) {
    return allowed.contains("*") || allowed.contains(origin);
  }

  /// Whether the page comes from this server.
  private static boolean isOwn(String origin, HttpHeaders request) {
    String host = request.get(HttpHeaderNames.HOST);
    try {
      return host != null && host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Allows the browser to give the answer to a page from another origin.
  void addTo(HttpHeaders response, HttpHeaders request) {
    String origin = request.get(HttpHeaderNames.ORIGIN);
    if (origin != null && isListed(origin)) {
      response
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, HEADERS)
          .set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
    }
  }
}
