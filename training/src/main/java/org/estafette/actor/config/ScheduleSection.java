package org.estafette.actor.config;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.server.ServerPlan;

/** {@code estafette.schedule}. */
public record ScheduleSection(MethodChoice kind, ServerPlan.ScheduleScope scope, double scaling) {
  private static final Option<ServerPlan.ScheduleScope> SCOPE =
      Option.choice(
              "schedule.scope",
              ServerPlan.ScheduleScope.RUN,
              "\"run\": all workers decay together; \"shard\": one schedule per shard, as"
                  + " published.")
          .in(Scope.RUN);

  static final Option<Double> SCALING =
      Option.number(
              "schedule.scaling",
              0,
              Range.within(0, 1),
              "A worker's rate grows with this power of the steps that all workers take during one of its own, and outer.weight = by-speed gives its push its own share of them ([tuning](tuning.md#several-machines)).")
          .in(Scope.RUN);

  static final Keys KEYS =
      new Keys()
          .section("schedule", "The learning-rate schedule.")
          .method(MethodKind.LEARNING_RATE, "cosine", "")
          .add(SCOPE, SCALING)
          .scope("schedule", Scope.ADJUSTABLE);

  static ScheduleSection read(SectionReader v, StrategyKind strategy) {
    return new ScheduleSection(MethodKind.LEARNING_RATE.choose(v, strategy), v.get(SCOPE), v.get(SCALING));
  }

  /** Whether each shard has a schedule of its own. */
  public boolean perShard() {
    return scope == ServerPlan.ScheduleScope.SHARD;
  }
}
