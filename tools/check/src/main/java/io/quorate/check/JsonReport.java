package io.quorate.check;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.transaction.Step;
import io.quorate.histories.CheckReport;
import io.quorate.histories.Findings;
import io.quorate.histories.Keyword;
import io.quorate.histories.LevelSurvey;
import java.util.Collection;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reports in JSON, for programs and for the console.
final class JsonReport {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private JsonReport() {}

  /// One line for a file that was checked.
  static String of(CheckReport report) {
    ObjectNode node =
        NODES
            .objectNode()
            .put("file", report.file())
            .put("model", report.model())
            .put("verdict", CheckReport.word(report.findings().verdict()))
            .put("operations", report.operations())
            .put("readSeconds", report.readSeconds())
            .put("checkSeconds", report.checkSeconds());
    report.initial().ifPresent(value -> node.set("initial", json(value)));
    if (!report.processes().isEmpty()) {
      ObjectNode names = node.putObject("processes");
      report.processes().forEach((number, name) -> names.put(number.toString(), name));
    }
    switch (report.findings()) {
      case Findings.OfModel(var verdict, var order) -> {
        addReason(node, verdict);
        order.ifPresent(operations -> {
          ArrayNode nodes = node.putArray("order");
          operations.forEach(each -> nodes.add(json(each)));
        });
      }
      case LevelSurvey(var verdicts) -> {
        ArrayNode levels = node.putArray("levels");
        verdicts.forEach((level, verdict) ->
            addReason(
                levels
                    .addObject()
                    .put("level", level.word())
                    .put("verdict", CheckReport.word(verdict)),
                verdict));
      }
    }
    return MAPPER.writeValueAsString(node);
  }

  /// One line for a file that was refused.
  static String ofRefusal(String file, String reason) {
    return MAPPER.writeValueAsString(
        NODES.objectNode().put("file", file).put("verdict", "refused").put("error", reason));
  }

  private static void addReason(ObjectNode node, Verdict verdict) {
    switch (verdict) {
      case Verdict.Holds _ -> {}
      case Verdict.Violated(var example) -> node.set("counterExample", json(example));
      case Verdict.Undecided(var limit, var ordered, var all) ->
          node.put("limit", limit).put("ordered", ordered).put("answered", all);
    }
  }

  private static ObjectNode json(CounterExample example) {
    ObjectNode node = NODES.objectNode().put("why", example.why());
    ArrayNode operations = node.putArray("operations");
    for (Operation each : example.operations()) {
      ObjectNode operation = json(each);
      if (example.misfit().filter(each::equals).isPresent()) {
        operation.put("misfit", true);
      }
      operations.add(operation);
    }
    return node.put("timeLine", example.timeLine());
  }

  private static ObjectNode json(Operation operation) {
    ObjectNode node =
        NODES.objectNode().put("process", operation.process()).put("f", operation.name());
    node.set("value", json(operation.argument()));
    node.put("call", operation.call());
    if (!operation.pending()) {
      node.set("result", json(operation.result()));
      node.put("answer", operation.answer());
    }
    return node;
  }

  private static JsonNode json(Object value) {
    return switch (value) {
      case Nil _ -> NODES.nullNode();
      case Keyword(var name) -> NODES.stringNode(name);
      case Step(var kind, var key, var content) ->
          NODES.arrayNode().add(kind.word()).add(json(key)).add(json(content));
      case Boolean truth -> NODES.booleanNode(truth);
      case Long number -> NODES.numberNode(number);
      case Double number -> NODES.numberNode(number);
      case Collection<?> values -> {
        ArrayNode array = NODES.arrayNode();
        values.forEach(each -> array.add(json(each)));
        yield array;
      }
      case Map<?, ?> map -> {
        ObjectNode object = NODES.objectNode();
        map.forEach((key, each) -> object.set(String.valueOf(key), json(each)));
        yield object;
      }
      default -> NODES.stringNode(value.toString());
    };
  }
}
