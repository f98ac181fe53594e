package org.estafette.lab.experiment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** The claims of all methods of one kind in one table. */
public final class ClaimsExperiment implements Experiment {
  private final String name;
  private final String about;
  private final List<MethodClaims> methods;

  /**
   * All registered methods of a kind.
   *
   * @param kind the service interface under which they are registered
   */
  public ClaimsExperiment(String name, String about, Class<? extends MethodClaims> kind) {
    this(name, about, registered(kind));
  }

  ClaimsExperiment(String name, String about, List<MethodClaims> methods) {
    this.name = name;
    this.about = about;
    this.methods =
        methods.stream()
            .sorted(Comparator.comparing(MethodClaims::method, String.CASE_INSENSITIVE_ORDER))
            .toList();
  }

  private static List<MethodClaims> registered(Class<? extends MethodClaims> kind) {
    List<MethodClaims> found = new ArrayList<>();
    ServiceLoader.load(kind).forEach(found::add);
    return found;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String about() {
    return about;
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    // Methods share nothing, so they can be measured in parallel.
    List<List<Claim>> measured =
        methods.parallelStream()
            .map(method -> {
              List<Claim> claims = method.measure(effort);
              progress.line(method.method());
              return claims;
            })
            .toList();
    List<Claim> claims = new ArrayList<>();
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < methods.size(); i++) {
      String method = methods.get(i).method();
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
