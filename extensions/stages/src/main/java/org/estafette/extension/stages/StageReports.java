package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.actor.stage.StageStatus;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.notice.Texts;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.extra.ReportExtension;

/** Reports which machine has which layers, and how busy it is. */
@AutoService(ReportExtension.class)
public final class StageReports implements ReportExtension {
  @Override
  public Map<String, Class<?>> fields(Output output) {
    return output == Output.STATUS ? Map.of(StageStatus.FIELD, StageStatus[].class) : Map.of();
  }

  @Override
  public List<Line> lines(Place place, Map<String, Object> extras) {
    return place == Place.STATUS_WORKERS
        ? StageStatus.in(extras).stream().map(s -> new Line("stage", stage(s))).toList()
        : List.of();
  }

  private static String stage(StageStatus s) {
    return Texts.format(
        "%d of %s: %s on %s%s",
        s.stage(),
        s.chain(),
        new LayerRange(s.firstLayer(), s.lastLayer() + 1),
        s.host(),
        s.busy() == null ? "" : ", " + NumberFormats.percent(s.busy()) + " busy");
  }

  @Override
  public List<Reading> readings(Map<String, Object> extras) {
    return StageStatus.in(extras).stream()
        .map(s ->
            new Reading(
                "estafette.stage.busy.ratio",
                "Share of its recent time in which a stage computed",
                Map.of("chain", s.chain(), "stage", String.valueOf(s.stage())),
                Objects.requireNonNullElse(s.busy(), Double.NaN)))
        .toList();
  }

  @Override
  public List<String> topics() {
    return List.of("stages");
  }
}
