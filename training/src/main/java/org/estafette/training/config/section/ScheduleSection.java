package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.schedule}. */
public record ScheduleSection(MethodChoice kind, ServerPlan.ScheduleScope scope, double scaling) {
  private static final Option<ServerPlan.ScheduleScope> SCOPE =
      Option.choice(
              "schedule.scope",
              ServerPlan.ScheduleScope.RUN,
              "\"run\": all workers decay together; \"shard\": one schedule per shard, as"
                  + " published.")
          .in(Scope.RUN);

  public static final Option<Double> SCALING =
      Option.number(
              "schedule.scaling",
              1,
              Range.atLeast(1),
              "Above 1, the learning rate grows with the number of workers, towards this multiple"
                  + " of inner.rate, and outer.weight = by-speed is each worker's own share of all"
                  + " speeds"
                  + " ([tuning](tuning.md#several-machines)).")
          .in(Scope.RUN);

  public static final Keys KEYS =
      new Keys()
          .section("schedule", "The learning-rate schedule.")
          .method(MethodKind.LEARNING_RATE, "cosine", "")
          .add(SCOPE, SCALING)
          .scope("schedule", Scope.ADJUSTABLE);

  public static ScheduleSection read(SectionReader v, StrategyKind strategy) {
    return new ScheduleSection(
        MethodKind.LEARNING_RATE.choose(v, strategy), v.get(SCOPE), v.get(SCALING));
  }

  /** Whether each shard has a schedule of its own. */
  public boolean perShard() {
    return scope == ServerPlan.ScheduleScope.SHARD;
  }
}
