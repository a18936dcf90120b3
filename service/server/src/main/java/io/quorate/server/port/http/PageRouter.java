package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Passes each request to the [Page] with its path.
///
/// As in etcd, a request with the method `OPTIONS` succeeds at any path: HAProxy checks servers
/// with it. But those for pages are executed, so that a check for health finds out.
public final class PageRouter implements RequestHandler {
  private static final Response PAGE_NOT_FOUND =
      Response.text(HttpResponseStatus.NOT_FOUND, "404 page not found\n");

  private final Map<String, Page> pages;

  private final String keyspace;

  public PageRouter(List<Page> pages) {
    this(pages, "");
  }

  /// @param keyspace the only one that this address serves; the empty text for all
  public PageRouter(List<Page> pages, String keyspace) {
    this.keyspace = keyspace;
    this.pages = pages.stream().collect(Collectors.toMap(Page::path, Function.identity()));
  }

  @Override
  public void handle(Request request, Responder reply) {
    Page page = pages.get(request.path());
    boolean isCheck = request.method().equals(HttpMethod.OPTIONS);
    if (isCheck && (page == null || !page.method().equals(HttpMethod.GET))) {
      reply.accept(Response.text(HttpResponseStatus.OK, ""));
    } else if (page == null) {
      reply.accept(refusal(request.path(), HttpResponseStatus.NOT_FOUND));
    } else if (isCheck || page.method().equals(request.method())) {
      page.handler().handle(keyspace.isEmpty() ? request : request.atAddressOf(keyspace), reply);
    } else {
      reply.accept(
          refusal(request.path(), HttpResponseStatus.METHOD_NOT_ALLOWED).allowing(page.method()));
    }
  }

  @Override
  public boolean takesStreams(String path) {
    Page page = pages.get(path);
    return page != null && page.takesStreams();
  }

  /// The response to a request that no page receives. Clients of the API expect JSON from its
  /// paths.
  static Response refusal(String path, HttpResponseStatus status) {
    if (JsonGateway.isInApi(path)) {
      return JsonGateway.refusal(status);
    }
    return status.equals(HttpResponseStatus.NOT_FOUND) ? PAGE_NOT_FOUND : Response.of(status);
  }
}
