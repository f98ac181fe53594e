package org.estafette.lab.experiment.compression;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

/**
 * The global fragments of Streaming DiLoCo (arXiv 2501.18512) with an outer optimizer each. Every
 * {@code syncEvery / F} local steps one fragment is due, in turn. Its pseudo-gradient is taken
 * {@code delay} steps before, so that its transfer is hidden behind local steps; when it is due,
 * local ← α·local + (1 − α)·global.
 */
public final class StreamingFragments {
  private final List<FlatVector> global;
  private final List<LinearOuter> outer = new ArrayList<>();
  private final int spacing;
  private final int delay;
  private final double alpha;

  /**
   * Fragments that start from {@code global}, owned from now on.
   *
   * @param syncEvery H, local steps between two synchronisations of the same fragment; a multiple
   *     of the number of fragments
   * @param delay local steps between the pseudo-gradient and its application, less than {@code
   *     syncEvery / F}
   * @param alpha α, the weight of the worker's own fragment
   */
  public StreamingFragments(
      List<FlatVector> global, OuterRule rule, int syncEvery, int delay, double alpha) {
    int fragments = global.size();
    Require.argument(
        fragments != 0 && syncEvery % fragments == 0 && syncEvery > 0,
        "syncEvery=%s (expected a positive multiple of the %s fragments)",
        syncEvery,
        fragments);
    this.spacing = syncEvery / fragments;
    Require.argument(
        delay >= 0 && delay < spacing, "delay=%s (expected 0 <= delay < %s)", delay, spacing);
    Require.argument(alpha >= 0 && alpha <= 1, "alpha=%s (expected 0 <= alpha <= 1)", alpha);
    this.global = List.copyOf(global);
    this.delay = delay;
    this.alpha = alpha;
    for (FlatVector g : global) {
      outer.add(new LinearOuter(rule, g.length(), g.precision()));
    }
  }

  /** The fragment whose pseudo-gradient is taken after {@code step} local steps; −1 for none. */
  public int launching(long step) {
    return due(step + delay);
  }

  /** The fragment whose result is applied after {@code step} local steps; −1 for none. */
  public int merging(long step) {
    return due(step);
  }

  private int due(long step) {
    return step <= 0 || step % spacing != 0 ? -1 : (int) ((step / spacing - 1) % global.size());
  }

  /** into ← global − local: a worker's pseudo-gradient of the fragment. */
  public void pseudoGradient(int fragment, FlatVector local, FlatVector into) {
    into.difference(global.get(fragment), local);
  }

  /** One outer step of the fragment with the mean of the workers' pseudo-gradients. */
  public void apply(int fragment, FlatVector mean) {
    outer.get(fragment).apply(global.get(fragment), new FlatVector[] {mean}, new double[] {1}, 1);
  }

  /** local ← α·local + (1 − α)·global. */
  public void merge(int fragment, FlatVector local) {
    if (alpha == 0) {
      local.copyFrom(global.get(fragment));
      return;
    }
    local.scale(alpha);
    local.axpy(1 - alpha, global.get(fragment));
  }

  public FlatVector global(int fragment) {
    return global.get(fragment);
  }

  /** The fragment's outer momentum. */
  public FlatVector momentum(int fragment) {
    return Objects.requireNonNull(outer.get(fragment).vectors().get("momentum"));
  }
}
