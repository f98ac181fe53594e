package org.estafette.lab.experiment;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;

/**
 * The claims of all methods of one kind in one table.
 *
 * @param methods by the names that the table shows
 */
public record ClaimsExperiment(String name, String about, Map<String, MethodClaims> methods)
    implements Experiment {
  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    List<String> names = methods.keySet().stream().sorted(String.CASE_INSENSITIVE_ORDER).toList();
    // Methods share nothing, so they can be measured in parallel.
    List<List<Claim>> measured =
        names.parallelStream()
            .map(method -> {
              List<Claim> claims = Objects.requireNonNull(methods.get(method)).measure(effort);
              progress.line(method);
              return claims;
            })
            .toList();
    List<Claim> claims = new ArrayList<>();
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      String method = names.get(i);
      for (Claim claim : measured.get(i)) {
        claims.add(new Claim(method + ": " + claim.text(), claim.measured(), claim.holds()));
        rows.add(
            List.of(method, claim.text(), claim.measured(), claim.holds() ? "holds" : "fails"));
      }
    }
    Table table =
        new Table("verdicts", "Verdicts", List.of("method", "claim", "measured", "verdict"), rows);
    return new ExperimentResult(claims, List.of(table), List.of());
  }
}
