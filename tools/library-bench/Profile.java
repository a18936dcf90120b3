import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;

/// Sums up where servers spend processor time and allocate memory: by thread, and as trees of calls.
///
///     java tools/library-bench/Profile.java [--at-least PERCENT] FILE.jfr...
///
/// docs/internals/profile.md says how to record the files.
final class Profile {
  /// Calls, with the calls that they make.
  private static final class Calls {
    private long weight;
    private final Map<String, Calls> callees = new HashMap<>();

    void add(List<String> path, long more) {
      weight += more;
      if (!path.isEmpty()) {
        callees
            .computeIfAbsent(path.getFirst(), _ -> new Calls())
            .add(path.subList(1, path.size()), more);
      }
    }

    void print(int depth, long all, double atLeast) {
      callees.entrySet().stream()
          .sorted(Comparator.comparingLong(each -> -each.getValue().weight))
          .filter(each -> 100.0 * each.getValue().weight / all >= atLeast)
          .forEach(each -> {
            double percent = 100.0 * each.getValue().weight / all;
            System.out.printf("%5.1f %% %s%s%n", percent, " ".repeat(depth), each.getKey());
            each.getValue().print(depth + 1, all, atLeast);
          });
    }
  }

  private static final List<String> NOISE =
      List.of(
          "java.", "jdk.", "io.netty.util.", "io.netty.channel.", "io.netty.handler.codec.Byte");

  private final Calls processorTime = new Calls();
  private final Calls allocation = new Calls();
  private final Set<String> begun = new HashSet<>();

  private void read(Path file) throws IOException {
    try (RecordingFile recording = new RecordingFile(file)) {
      while (recording.hasMoreEvents()) {
        RecordedEvent event = recording.readEvent();
        switch (event.getEventType().getName()) {
          case "jdk.CPUTimeSample" ->
              processorTime.add(path(event, event.getThread("eventThread")), 1);
          case "jdk.ObjectAllocationSample" -> {
            // The first sample of a thread has all that it had allocated before the recording.
            if (!begun.add(file + " " + event.getThread().getId())) {
              List<String> path = path(event, event.getThread());
              path.add("new " + event.getClass("objectClass").getName());
              allocation.add(path, event.getLong("weight"));
            }
          }
          default -> {}
        }
      }
    }
  }

  /// The kind of thread, and then what it called, without frames that are on every stack.
  private static List<String> path(RecordedEvent event, RecordedThread thread) {
    List<String> path = new ArrayList<>();
    String name = thread == null ? null : thread.getJavaName();
    path.add(name == null ? "JVM" : name.replaceAll("-?\\d.*", ""));
    if (event.getStackTrace() != null) {
      List<RecordedFrame> frames = event.getStackTrace().getFrames();
      for (int i = frames.size() - 1; i >= 0; i--) {
        String type = frames.get(i).getMethod().getType().getName();
        if (i == 0 || NOISE.stream().noneMatch(type::startsWith)) {
          String call =
              type.substring(type.lastIndexOf('.') + 1) + "." + frames.get(i).getMethod().getName();
          boolean isLambda = call.contains("lambda$") || call.startsWith("0x");
          if (!isLambda && !call.equals(path.getLast())) {
            path.add(call);
          }
        }
      }
    }
    return path;
  }

  private static void print(String title, Calls calls, double atLeast) {
    System.out.printf("%n%s%n", title);
    calls.print(0, Math.max(1, calls.weight), atLeast);
  }

  public static void main(String[] arguments) throws IOException {
    double atLeast = 1;
    Profile profile = new Profile();
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].equals("--at-least")) {
        atLeast = Double.parseDouble(arguments[++i]);
      } else {
        profile.read(Path.of(arguments[i]));
      }
    }
    print("Processor time", profile.processorTime, atLeast);
    print("Allocated bytes", profile.allocation, atLeast);
  }
}
