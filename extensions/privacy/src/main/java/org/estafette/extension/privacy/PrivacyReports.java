package org.estafette.extension.privacy;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.notice.Texts;
import org.estafette.training.feature.privacy.PrivacySpent;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.extra.ReportExtension;

/** Reports what a private run has spent. */
@AutoService(ReportExtension.class)
public final class PrivacyReports implements ReportExtension {
  @Override
  public Map<String, Class<?>> fields(Output output) {
    return switch (output) {
      case PROGRESS, STATUS -> Map.of(PrivacySpent.EPSILON, Double.class);
      case SUMMARY -> Map.of(PrivacySpent.FIELD, PrivacySpent.class);
      case VALIDATION -> Map.of();
    };
  }

  @Override
  public List<Line> lines(Place place, Map<String, Object> extras) {
    Optional<Double> epsilon = PrivacySpent.epsilonIn(extras);
    Optional<Line> line =
        switch (place) {
          case PROGRESS -> epsilon.map(e -> new Line("epsilon", Texts.format("%.2f", e)));
          case TERMINAL -> epsilon.map(e -> new Line("ε", Texts.format("%.2f", e)));
          case STATUS ->
              epsilon.map(e -> new Line("privacy", Texts.format("epsilon %.2f spent", e)));
          case SUMMARY -> PrivacySpent.in(extras).map(PrivacyReports::line);
          case TILES -> PrivacySpent.in(extras).map(PrivacyReports::tile);
          default -> Optional.empty();
        };
    return line.stream().toList();
  }

  private static Line line(PrivacySpent s) {
    return new Line(
        "privacy",
        Texts.format(
            "epsilon %.2f of %.2f for delta %.1e, after %d rounds",
            s.epsilon(), s.budget(), s.delta(), s.rounds()));
  }

  private static Line tile(PrivacySpent s) {
    return new Line(
        "Privacy spent",
        Texts.format("ε %.2f", s.epsilon()),
        Texts.format("of %.2f, for δ %.1e", s.budget(), s.delta()));
  }
}
