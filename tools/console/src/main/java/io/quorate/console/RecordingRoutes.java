package io.quorate.console;

import io.quorate.cli.route.Answer;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.simulator.recording.CrashMap;
import io.quorate.simulator.recording.Library;
import io.quorate.simulator.recording.LiveRun;
import io.quorate.simulator.recording.Recording;
import io.quorate.simulator.recording.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/// Runs of protocols, for the live cluster, the player and the crash map. They need no cluster.
final class RecordingRoutes {
  private RecordingRoutes() {}

  static List<Route> all() {
    return List.of(
        Route.get("/api/library", _ -> Answer.json(Library.json())),
        Route.get("/api/course", _ -> Answer.json(Library.course())),
        Route.post("/api/run", request -> Answer.lines(record(request))).asCalculation(),
        Route.post("/api/live", request -> Answer.json(LiveRun.frames(request.text())))
            .asCalculation(),
        Route.post("/api/live/scenario", request -> Answer.json(LiveRun.scenario(request.text())))
            .asCalculation(),
        Route.get("/api/crashes", RecordingRoutes::crashes).asCalculation(),
        Route.post("/api/export", RecordingRoutes::export).asCalculation());
  }

  private static String record(Request request) {
    return text(Recording.of(Source.parse(request.text()))::writeTo);
  }

  private static Answer crashes(Request request) {
    return Answer.json(
        CrashMap.json(
            request.parameter("votes").orElse("yes,yes,yes"),
            request.parameter("back").map(RecordingRoutes::duration).orElse(Duration.ZERO)));
  }

  private static Duration duration(String text) {
    return Duration.ofMillis(Long.parseLong(text.replaceFirst("ms$", "")));
  }

  /// The body is what `/api/run` takes, or the result of a check.
  private static Answer export(Request request) {
    boolean isVerdict = request.parameter("kind").filter("verdict"::equals).isPresent();
    return Answer.html(
        text(out ->
            HtmlExport.write(
                out,
                isVerdict ? HtmlExport.Kind.VERDICT : HtmlExport.Kind.RECORDING,
                isVerdict
                    ? to -> to.append(request.text())
                    : Recording.of(Source.parse(request.text()))::writeTo)));
  }

  private static String text(HtmlExport.Content content) {
    StringBuilder text = new StringBuilder();
    try {
      content.writeTo(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a builder throws none
    }
    return text.toString();
  }
}
