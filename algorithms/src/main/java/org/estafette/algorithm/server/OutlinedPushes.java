package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.outer.RuleOnSums;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Connects a server to the direct exchange, in which it receives only each push's {@link Outline},
 * a summary without the values. The server chooses the factor with which each push is summed, and
 * the exchange delivers the sums.
 */
public final class OutlinedPushes {
  /** A push that the server has applied without its values. */
  public record Applied(Header header, Outline outline, RuleOnSums.Step step) {}

  private final WholeModel model;
  private final RuleOnSums rule;
  private final List<Applied> applied = new ArrayList<>();
  private @Nullable Transfer exchange;

  OutlinedPushes(WholeModel model, RuleOnSums rule) {
    this.model = model;
    this.rule = rule;
  }

  /** Makes the server accept outlines. It must have one whole model and a {@link RuleOnSums}. */
  public static OutlinedPushes of(Server server) {
    return ((WholeModel) ((ParameterServer) ForwardingServer.innermost(server)).model)
        .acceptOutlines();
  }

  void apply(PseudoGradient push, double weight, Effects effects) {
    RuleOnSums.Step step = rule.step(() -> model.toChange(effects), weight);
    applied.add(new Applied(push.header(), Objects.requireNonNull(push.outline()), step));
  }

  /** Returns the pushes that were applied since the last call, in order. */
  public List<Applied> takeApplied() {
    List<Applied> all = List.copyOf(applied);
    applied.clear();
    return all;
  }

  /** Completes the outer steps of applied pushes, now that their sum has arrived. */
  public void complete(
      List<RuleOnSums.Step> steps, ObjDoubleConsumer<FlatVector> addSum, Effects effects) {
    rule.complete(model.toChange(effects), steps, addSum);
  }

  /** Records the duration of the latest exchange, which counts as that of each member's link. */
  public void exchanged(Transfer latest) {
    exchange = latest;
  }

  /** The latest exchange; null before the first. */
  @Nullable Transfer exchange() {
    return exchange;
  }
}
