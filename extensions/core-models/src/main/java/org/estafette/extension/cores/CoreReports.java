package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.notice.Texts;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.extra.ReportExtension;

/** Reports the score of the model's core beside that of the model. */
@AutoService(ReportExtension.class)
public final class CoreReports implements ReportExtension {
  private static final String LOSS = "core_loss";
  private static final String ACCURACY = "core_accuracy";

  @Override
  public Map<String, Class<?>> fields(Output output) {
    return switch (output) {
      case VALIDATION -> Map.of(LOSS, Double.class);
      case SUMMARY -> Map.of(LOSS, Double.class, ACCURACY, Double.class);
      case PROGRESS, STATUS -> Map.of();
    };
  }

  @Override
  public List<Line> lines(Place place, Map<String, Object> extras) {
    Optional<Double> loss = Extras.get(extras, LOSS, Double.class);
    Optional<String> text =
        switch (place) {
          case PROGRESS_SCORES -> loss.map(NumberFormats::loss);
          case SUMMARY_SCORES ->
              loss.map(nats -> Texts.format("validation %.3f nats%s", nats, correct(extras)));
          default -> Optional.empty();
        };
    return text.map(words -> new Line("core", words)).stream().toList();
  }

  private static String correct(Map<String, Object> extras) {
    return Extras.get(extras, ACCURACY, Double.class)
        .map(share -> ", " + NumberFormats.percent(share) + " correct")
        .orElse("");
  }

  @Override
  public Map<String, Double> curves(Map<String, Object> extras) {
    return Extras.get(extras, LOSS, Double.class)
        .map(loss -> Map.of("loss/validation_core", loss))
        .orElse(Map.of());
  }
}
