package io.quorate.console;

import io.quorate.cli.route.Answer;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.simulator.playground.Playgrounds;
import io.quorate.simulator.recording.Library;
import java.util.List;

/// The index of ideas and the playgrounds. They need no cluster.
final class IdeaRoutes {
  private IdeaRoutes() {}

  static List<Route> all() {
    return List.of(
        Route.get("/api/index", _ -> Answer.json(Library.index())),
        Route.get("/api/playgrounds", _ -> Answer.json(Playgrounds.json())),
        Route.get("/api/playground/timing", _ -> Answer.json(Playgrounds.timing())),
        Route.get("/api/playground", IdeaRoutes::outcomes).asCalculation());
  }

  private static Answer outcomes(Request request) {
    return Answer.json(
        Playgrounds.outcomes(
            new Playgrounds.Table(request.required("id"), request.required("level"))));
  }
}
