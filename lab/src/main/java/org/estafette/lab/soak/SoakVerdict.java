package org.estafette.lab.soak;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run under random faults.
 *
 * @param seed of the disturbances
 * @param minutes duration of the faults
 * @param metNobody disturbances whose target was missing at that moment
 * @param workerDeaths how many times each worker's process was killed
 * @param serverDeaths how many times the server's process was killed
 * @param recoverySeconds from each server death until a successor accepted updates
 * @param tokens of the run; null if it has no summary
 * @param validationLoss at the end; null if unknown
 * @param undisturbedLoss of the same run without faults; null if there was none
 * @param failures why the test failed; empty if it passed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record SoakVerdict(
    long seed,
    double minutes,
    int faults,
    Map<String, Integer> byKind,
    int metNobody,
    Map<Integer, Integer> workerDeaths,
    int serverDeaths,
    List<Double> recoverySeconds,
    @Nullable Long tokens,
    @Nullable Double validationLoss,
    @Nullable Double undisturbedLoss,
    List<String> failures) {

  public boolean good() {
    return failures.isEmpty();
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        Texts.format(
            "  faults     %d in %.1f min, %d more had no target; %s",
            faults, minutes, metNobody, byKind));
    lines.add(
        Texts.format("  killed     workers %s, the server %d times", workerDeaths, serverDeaths));
    if (!recoverySeconds.isEmpty()) {
      lines.add(
          Texts.format(
              "  recovery   of the server: %.1f s at most, %.1f s on average",
              recoverySeconds.stream().mapToDouble(Double::doubleValue).max().orElse(0),
              recoverySeconds.stream().mapToDouble(Double::doubleValue).average().orElse(0)));
    }
    lines.add(
        Texts.format(
            "  validation %s, undisturbed %s",
            validationLoss == null ? "none" : Texts.format("%.4f", validationLoss),
            undisturbedLoss == null ? "none" : Texts.format("%.4f", undisturbedLoss)));
    if (failures.isEmpty()) {
      lines.add("  verdict    all well");
    }
    failures.forEach(f -> lines.add("  FAILED     " + f));
    return lines;
  }
}
