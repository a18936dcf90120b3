package io.quorate.cli;

import io.quorate.cli.route.Answer;
import io.quorate.cli.route.RefusedException;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.client.EtcdException;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/// Requests of the web console that a cluster answers. Results are sent as JSON.
public final class JsonRoutes {
  private static final int BAD_GATEWAY = 502;

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(
              new SimpleModule()
                  .addSerializer(Long.class, new ExactLong())
                  .addSerializer(long.class, new ExactLong()))
          .build();

  /// Writes a number as a string if JavaScript would round it. The page shows such a revision, and
  /// sends it back, as it is.
  private static final class ExactLong extends ValueSerializer<Long> {
    private static final long EXACT_MAX = (1L << 53) - 1;

    @Override
    public void serialize(Long number, JsonGenerator out, SerializationContext context) {
      if (number < -EXACT_MAX || number > EXACT_MAX) {
        out.writeString(number.toString());
      } else {
        out.writeNumber(number.longValue());
      }
    }
  }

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
      return Answer.json(MAPPER.writeValueAsString(result.get()));
    } catch (EtcdException e) {
      throw new RefusedException(BAD_GATEWAY, String.valueOf(e.getMessage()));
    }
  }
}
