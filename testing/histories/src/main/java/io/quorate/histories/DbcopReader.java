package io.quorate.histories;

import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads the JSON format of the checker dbcop: an array of sessions, which may be the value of
/// `data` in an object. A session is an array of transactions:
///
///     {"events": [{"Write": {"variable": 0, "version": 1}}, ["r", 1, null]], "committed": true}
///
/// The version `null` is the initial value.
final class DbcopReader {
  private static final JsonMapper MAPPER =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private final JsonParser parser;
  private final TransactionBuilder history;

  private DbcopReader(JsonParser parser, TransactionBuilder history) {
    this.parser = parser;
    this.history = history;
  }

  static void read(InputStream in, TransactionBuilder history) throws MalformedInputException {
    try (JsonParser parser = MAPPER.createParser(in)) {
      DbcopReader reader = new DbcopReader(parser, history);
      try {
        reader.readFile();
      } catch (JacksonException e) {
        throw JsonHistory.malformed(parser, e);
      }
    }
  }

  private void readFile() throws MalformedInputException {
    if (parser.nextToken() == JsonToken.START_OBJECT) {
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        boolean sessions = parser.currentName().equals("data");
        parser.nextToken();
        if (sessions) {
          readSessions();
        } else {
          parser.skipChildren();
        }
      }
    } else {
      readSessions();
    }
  }

  private void readSessions() throws MalformedInputException {
    requireArray("a list of sessions");
    for (long session = 0; parser.nextToken() != JsonToken.END_ARRAY; session++) {
      requireArray("a list of transactions");
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        int line = parser.currentTokenLocation().getLineNr();
        JsonNode transaction = MAPPER.readTree(parser);
        JsonNode events = transaction.path("events");
        JsonNode committed = transaction.path("committed");
        if (!events.isArray() || !committed.isBoolean()) {
          throw new MalformedInputException(
              line, "a transaction needs a list \"events\" and \"committed\": true or false");
        }
        List<Step> steps = new ArrayList<>(events.size());
        for (JsonNode event : events) {
          steps.add(step(event, line));
        }
        history.add(session, steps, committed.booleanValue());
      }
    }
  }

  private void requireArray(String what) throws MalformedInputException {
    if (parser.currentToken() != JsonToken.START_ARRAY) {
      throw new MalformedInputException(
          parser.currentTokenLocation().getLineNr(),
          "expected %s, not %s".formatted(what, parser.getString()));
    }
  }

  private static Step step(JsonNode event, int line) throws MalformedInputException {
    boolean list = event.isArray() && event.size() == 3;
    boolean reads = list ? event.get(0).asString("").equals("r") : event.has("Read");
    boolean writes = list ? event.get(0).asString("").equals("w") : event.has("Write");
    JsonNode access = event.path(reads ? "Read" : "Write");
    Object key = number(list ? event.get(1) : access.path("variable"));
    JsonNode version = list ? event.get(2) : access.path("version");
    Object value = number(version);
    boolean hasValue = value != Nil.NIL || (reads && version.isNull());
    if (reads == writes || key == Nil.NIL || !hasValue) {
      throw new MalformedInputException(
          line,
          "%s is no event: expected {\"Read\": {\"variable\": 0, \"version\": 1}} or {\"Write\": ...}"
              .formatted(event));
    }
    return reads ? Step.read(key, value) : Step.write(key, value);
  }

  /// A whole number, however it is written. Nil for `null` and other values.
  private static Object number(JsonNode node) {
    try {
      return node.isNumber() || node.isString()
          ? (Object) new BigDecimal(node.asString()).longValueExact()
          : Nil.NIL;
    } catch (ArithmeticException | NumberFormatException _) {
      return Nil.NIL;
    }
  }
}
