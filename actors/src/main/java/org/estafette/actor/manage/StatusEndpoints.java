package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.estafette.training.config.ChangedSetting;
import org.estafette.training.config.setting.RedactedConfig;
import org.estafette.training.monitor.RunView;

record StatusEndpoints(RunView view) {
  private static final int POINTS = 400;
  private static final int MAX_POINTS = 10_000;

  static List<HttpOperation> of(RunView view, EventReaders readers) {
    StatusEndpoints r = new StatusEndpoints(view);
    return List.of(
        HttpOperation.get("/estafette/run", call -> Responses.json(view.status())),
        HttpOperation.get("/estafette/workers", call -> Responses.json(view.workers())),
        HttpOperation.get("/estafette/topology", call -> Responses.json(view.topology())),
        HttpOperation.get("/estafette/faults", call -> Responses.json(view.faults())),
        HttpOperation.get("/estafette/history", call -> Responses.json(view.history(points(call)))),
        HttpOperation.get("/estafette/config", r::config),
        HttpOperation.get("/estafette/settings", call -> Responses.json(r.settings())),
        // Reads another run's files, so it must not block an Akka thread.
        new HttpOperation(
            "GET",
            "/estafette/previous",
            call -> {
              int points = points(call);
              return CompletableFuture.supplyAsync(
                  () -> Responses.json(view.previous(points)), Thread::startVirtualThread);
            }),
        HttpOperation.get("/estafette/events", new EventStream(view, readers)::answer));
  }

  private static int points(AuthorizedRequest call) {
    int points = POINTS;
    String asked = call.query("points").orElse("");
    if (!asked.isEmpty()) {
      points = asked.matches("[0-9]{1,6}") ? Integer.parseInt(asked) : 0;
      if (points < 2 || points > MAX_POINTS) {
        throw new ProblemException(
            400, "points=" + asked + " (expected an integer, 2 … " + MAX_POINTS + ")");
      }
    }
    return points;
  }

  /** Uses the redacted configuration, so that no secret is shown. */
  private List<ChangedSetting> settings() {
    return ChangedSetting.of(
        RedactedConfig.of(view.config()).render(ConfigRenderOptions.concise()));
  }

  private HttpResponse config(AuthorizedRequest call) {
    ConfigObject shown = RedactedConfig.of(view.config());
    if (!call.header("Accept").orElse("").contains("application/json")) {
      return Responses.text(
          ContentTypes.TEXT_PLAIN_UTF8,
          shown.render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false)));
    }
    return Responses.text(
        ContentTypes.APPLICATION_JSON, shown.render(ConfigRenderOptions.concise()));
  }
}
