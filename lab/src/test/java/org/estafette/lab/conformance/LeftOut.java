package org.estafette.lab.conformance;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The traces that are known but not replayed, because Estafette does not have their method. */
final class LeftOut {
  private static final String INVARIANT = FrontierInvariants.GROUP + ".";
  private static final Map<String, String> REASONS = new HashMap<>();

  static {
    because(
        "Estafette has no DeMo and no cosine transform; DeMo needs every worker at every step",
        "demo",
        "demo_tiles",
        INVARIANT + "demo_with_k_all_is_sign_sgd_without_memory",
        INVARIANT + "dct_is_orthonormal");
    because(
        "Estafette has no NoLoCo; none of its gossip methods takes an outer step within random"
            + " pairs",
        "noloco",
        INVARIANT + "noloco_with_one_group_of_all_is_heavy_ball_diloco");
    because(
        "Estafette has no PALSGD; no inner optimizer replaces steps by pulls towards the shared"
            + " model",
        "palsgd",
        INVARIANT + "palsgd_without_pulls_is_local_sgd");
    because(
        "none of Estafette's outer rules resets its momentum during a run",
        "outer_restart",
        INVARIANT + "restart_at_each_round_is_sgd_of_rate_1.9_times");
    because(
        "Estafette has no generalized primal averaging; its averages of the weights do not move the"
            + " point of the gradient",
        "gpa",
        INVARIANT + "gpa_with_mu_x0_is_the_base_optimizer");
    because(
        "Estafette has no IsoLoCo; no aggregation flattens the singular values of the mean"
            + " pseudo-gradient",
        "isoloco",
        INVARIANT + "iso_leaves_equal_singular_values");
    because(
        "the codec top-k always rounds what it sends to 2 bits, and has no unquantized form",
        INVARIANT + "sparseloco_with_k_all_unquantized_is_outer_sgd");
    because(
        "the PowerSGD package's rule misjudges convolutions; the codec power has its own, and sends"
            + " factors whenever they take fewer bytes",
        "powersgd_package_should_compress");
    because(
        "Estafette clips the ratio of a stale token, and has no gate on the difference of its"
            + " probabilities",
        "rule=gate");
    because("Estafette has no on-policy distillation; advantages come from rewards", "rule=distil");
  }

  private LeftOut() {}

  private static void because(String reason, String... traces) {
    for (String trace : traces) {
      REASONS.put(trace, reason);
    }
  }

  /**
   * Why a trace is not replayed; empty if nobody knows it.
   *
   * @param skipped the name of the file, a space, and that of the trace
   */
  static Optional<String> reason(String skipped) {
    return Optional.ofNullable(REASONS.get(skipped.substring(skipped.lastIndexOf(' ') + 1)));
  }
}
