package io.quorate.cli;

import io.quorate.client.EtcdException;
import io.quorate.console.Answer;
import io.quorate.console.RefusedException;
import io.quorate.console.Request;
import io.quorate.console.Route;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/// Requests of the web console that a cluster answers. Results are sent as JSON.
public final class JsonRoutes {
  private static final int BAD_GATEWAY = 502;

  private JsonRoutes() {}

  /// @param answer may throw an [EtcdException]
  public static Route get(String path, Function<Request, ?> answer) {
    return Route.get(path, request -> answer(() -> answer.apply(request)));
  }

  /// @param body what the request contains, as JSON
  /// @param answer may throw an [EtcdException]
  public static <B> Route post(String path, Class<B> body, Function<B, ?> answer) {
    return Route.post(path, request -> answer(() -> answer.apply(read(request.text(), body))));
  }

  private static <B> B read(String text, Class<B> type) {
    try {
      return Json.read(text, type);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  private static Answer answer(Supplier<?> result) {
    try {
      return Answer.json(Json.line(result.get()));
    } catch (EtcdException e) {
      throw new RefusedException(BAD_GATEWAY, String.valueOf(e.getMessage()));
    }
  }
}
