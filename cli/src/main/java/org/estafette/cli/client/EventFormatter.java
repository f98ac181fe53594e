package org.estafette.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardText;
import org.estafette.training.text.Json;

/** Formats a stream of events as text, or extracts its JSON. */
public final class EventFormatter implements Consumer<String> {
  private final boolean json;
  private final Consumer<String> out;
  private String name = "";

  /** With {@code json}, it passes on the events' JSON unchanged. */
  public EventFormatter(boolean json, Consumer<String> out) {
    this.json = json;
    this.out = out;
  }

  @Override
  public void accept(String line) {
    if (line.startsWith("event: ")) {
      name = line.substring("event: ".length());
    } else if (line.startsWith("data: ") && !name.equals("hello") && !name.equals("status")) {
      String data = line.substring("data: ".length());
      out.accept(json ? data : text(data));
    }
  }

  private static String text(String data) {
    Metric metric;
    try {
      metric = Json.LINES.readValue(data, Metric.class);
    } catch (JsonProcessingException e) {
      // The run may have another release than this command.
      return data;
    }
    String what =
        switch (metric) {
          case Metric.ProgressPoint p when p.rewards() != null ->
              "progress  "
                  + NumberFormats.count(Objects.requireNonNull(p.rewards()).answers())
                  + " answers, "
                  + RewardText.line(p.figures(), ", ")
                  + (p.hasValidation() ? ", held-out " + RewardText.score(p.heldOut()) : "");
          case Metric.ProgressPoint p ->
              Texts.format(
                  "progress  %s tokens, loss %s%s, %s/s, %d workers, version %d",
                  NumberFormats.count(p.tokens()),
                  NumberFormats.loss(p.trainLoss()),
                  p.validationLoss() == null
                      ? ""
                      : ", validation " + NumberFormats.loss(p.validationLoss()),
                  NumberFormats.count(p.tokensPerSecond()),
                  p.workers(),
                  p.version());
          case Metric.PushRecord p ->
              Texts.format(
                  "%s  round %d %s%s, %d steps in %s, staleness %d, loss %s",
                  p.worker(),
                  p.round(),
                  p.outcome().json(),
                  p.reason() == null ? "" : " (" + p.reason() + ")",
                  p.steps(),
                  NumberFormats.duration(p.roundSeconds()),
                  p.staleness(),
                  NumberFormats.loss(p.loss()));
          case Metric.WorkerEvent e -> {
            String host =
                e.machine() == null || e.machine().local() ? "" : " (" + e.machine().host() + ")";
            yield e.worker() + host + "  " + e.kind().json() + ": " + e.reason();
          }
          case Metric.RunEvent e -> "run  " + e.inWords();
          case Metric.FaultRecord e ->
              "fault " + e.id() + "  " + e.kind() + " " + e.phase() + ": " + e.reason();
        };
    return Texts.format("%8.1f s  %s", metric.seconds(), what);
  }
}
