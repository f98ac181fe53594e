package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.faults}. {@code plan} is the file of a fault plan; empty for none. */
public record FaultsSection(boolean enabled, String plan) {
  private static final Option<Boolean> ENABLED =
      Option.flag(
              "faults.enabled",
              false,
              "Allow faults to be injected (docs/testing.md). Never for a run whose result"
                  + " matters.")
          .in(Scope.ADJUSTABLE);
  private static final Option<String> PLAN =
      Option.text("faults.plan", "", "File or name of a plan; `--faults PLAN` sets both.")
          .in(Scope.MACHINE);

  public static final Keys KEYS = new Keys().add(ENABLED, PLAN);

  public static FaultsSection read(SectionReader v) {
    String plan = v.get(PLAN);
    boolean enabled = v.get(ENABLED);
    if (!plan.isEmpty() && !enabled) {
      throw v.invalid(ENABLED, "true if faults.plan is set");
    }
    return new FaultsSection(enabled, plan);
  }
}
