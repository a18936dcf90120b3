package io.quorate.simulator.recording;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.fault.ClockFault;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.Fault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.GrayFault;
import io.quorate.simulator.fault.MemberFault;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.world.Settings;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.node.ObjectNode;

/// The trace file of a run, as lines of JSON. The first line contains the scenario, which
/// determines the run; the others list its events. `docs/internals/tests.md` describes them.
public final class TraceFile {
  private static final String FORMAT = "quorate-trace-1";
  private static final JsonMapper MAPPER = mapper();

  private TraceFile() {}

  /// The first line.
  ///
  /// @param format names this format and its version
  /// @param revision of the program that wrote it
  /// @param hash of the run, in hexadecimal
  /// @param failure how the run failed, if it did
  public record Head(
      String format, String revision, Scenario scenario, String hash, Optional<Failure> failure) {
    public Head {
      if (!FORMAT.equals(format)) {
        throw new IllegalArgumentException(
            "the format is '%s', not '%s'".formatted(format, FORMAT));
      }
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fault")
  private interface FaultFormat {}

  private interface ScenarioFormat {
    @JsonProperty("strikes")
    List<ScheduledFault> faults();
  }

  private interface LossyNetworkFormat {
    @JsonProperty("weather")
    NetworkConditions conditions();
  }

  private static JsonMapper mapper() {
    JsonMapper.Builder builder =
        JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .addMixIn(Fault.class, FaultFormat.class)
            .addMixIn(Scenario.class, ScenarioFormat.class)
            .addMixIn(NetworkFault.LossyNetwork.class, LossyNetworkFormat.class);
    for (Class<?> family :
        List.of(
            ClockFault.class,
            DiskFault.class,
            MemberFault.class,
            NetworkFault.class,
            ProcessFault.class)) {
      for (Class<?> kind : family.getPermittedSubclasses()) {
        String word = word(kind.getSimpleName());
        builder.registerSubtypes(new NamedType(kind, word));
        FaultKind.FORMER_WORDS.forEach((former, present) -> {
          if (present.equals(word)) {
            builder.registerSubtypes(new NamedType(kind, former));
          }
        });
      }
    }
    return builder.registerSubtypes(new NamedType(GrayFault.class, "gray")).build();
  }

  /// `CutOneWay` becomes `cut-one-way`.
  private static String word(String name) {
    return name.replaceAll("(?<!^)([A-Z])", "-$1").toLowerCase(Locale.ROOT);
  }

  /// The hash of a run, as in a trace file.
  public static String hash(SimulationResult run) {
    return "%016x".formatted(run.hash());
  }

  /// The first line of the file of a run. It is sufficient to repeat the run.
  public static String firstLine(SimulationResult run, String revision) {
    return MAPPER.writeValueAsString(
        new Head(FORMAT, revision, run.scenario(), hash(run), run.failure()));
  }

  /// @param run a run with its complete trace
  public static void write(Path file, SimulationResult run, String revision) throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      out.write(firstLine(run, revision));
      out.newLine();
      for (TraceEvent event : run.trace()) {
        out.write(MAPPER.writeValueAsString(event));
        out.newLine();
      }
    }
  }

  /// The first line of a file, which is right as a whole.
  ///
  /// @throws IOException if the file cannot be read
  /// @throws IllegalArgumentException if it is no trace file, saying what is wrong in which line
  public static Head read(Path file) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(file)) {
      String first = in.readLine();
      if (first == null) {
        throw new IllegalArgumentException("line 1: the file is empty");
      }
      Head head = head(first);
      int number = 1;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        parse(++number, line, TraceEvent.class);
      }
      return head;
    } catch (CharacterCodingException _) {
      throw new IllegalArgumentException("it is not text in UTF-8");
    }
  }

  /// The first line of a file contains everything that is needed to repeat the run.
  ///
  /// @throws IllegalArgumentException if it is none, saying what is wrong
  public static Head head(String line) {
    return parse(1, line, Head.class);
  }

  private static <T> T parse(int number, String line, Class<T> type) {
    try {
      JsonNode tree = MAPPER.readTree(line);
      // Earlier releases did not write these settings.
      if (tree.at("/scenario/settings") instanceof ObjectNode settings
          && !settings.has("upgrade")) {
        settings.put("upgrade", Settings.Upgrade.NONE.name());
      }
      if (tree.at("/scenario/settings") instanceof ObjectNode settings
          && !settings.has("ageSeed")) {
        settings.put("ageSeed", 0);
      }
      if (tree.at("/scenario/settings/sizes") instanceof ObjectNode sizes
          && !sizes.has("logMemoryBytes")) {
        sizes.put("logMemoryBytes", 0);
      }
      if (tree.at("/scenario/settings/sizes") instanceof ObjectNode sizes
          && !sizes.has("keepsLog")) {
        sizes.put("keepsLog", false);
      }
      return MAPPER.treeToValue(tree, type);
    } catch (JacksonException e) {
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      String reason =
          root instanceof JacksonException json ? json.getOriginalMessage() : root.getMessage();
      throw new IllegalArgumentException("line %d: %s".formatted(number, reason));
    }
  }
}
