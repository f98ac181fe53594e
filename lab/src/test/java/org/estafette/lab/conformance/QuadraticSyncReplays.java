package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.pace.QuadraticSync;
import org.estafette.testing.ServerRig;

/** Traces of the quadratic synchronization rule. */
final class QuadraticSyncReplays {
  private static final int WORKERS = 2;

  private QuadraticSyncReplays() {}

  static List<Check> values(Trace t) {
    Compare c = t.compare();
    int i = 0;
    for (JsonNode in : t.inputs()) {
      LearningRate rate = LearningRate.constant(in.get("eta").asDouble());
      LocalSteps.Situation now =
          new LocalSteps.Situation(
              1, 1, 1, 0, 0, () -> LocalSteps.Share.WHOLE, rate, Long.MAX_VALUE);
      c.number("[" + i + "]", t.outputs().get(i++), rule(in).steps(now));
    }
    return List.of(c.done());
  }

  private static QuadraticSync rule(JsonNode in) {
    return new QuadraticSync(in.get("H_base").asInt(), in.get("alpha").asDouble());
  }

  /** The rounds that a server gives its workers over a whole run. */
  static List<Check> schedule(Trace t) {
    JsonNode in = t.inputs();
    long steps = in.get("T").asLong();
    ParameterServer server =
        ParameterServer.synchronous(
            ServerRig.plan(
                    WORKERS * steps, new StalenessPolicy.Constant(), 0, rule(in), GraceWindow.NONE)
                .with(rate(in, t.name().endsWith("linear"))),
            Float64Vector.zeros(ServerRig.DIMENSION),
            new LinearOuter(new Rules.Sgd(1), ServerRig.DIMENSION, Precision.FLOAT64),
            RoundTerms.mean(WORKERS, 30));
    Compare c = t.compare();
    try (ServerRig rig = new ServerRig(server).start(WORKERS)) {
      int round = 0;
      while (!server.finished() && round < t.outputs().size()) {
        JsonNode expected = t.outputs().get(round++);
        for (int slot = 0; slot < WORKERS; slot++) {
          TrainOrder order = rig.effects.lastTo(slot).assignment().order();
          c.number("start of round " + round, expected.get("start"), order.scheduleStep());
          c.number("H of round " + round, expected.get("H"), order.steps());
        }
        for (int slot = 0; slot < WORKERS; slot++) {
          rig.give(rig.push(slot, 1 + round, 0));
        }
      }
      c.number("rounds", t.outputs().size(), round);
      c.number("steps", WORKERS * steps, server.state().localSteps());
    }
    return List.of(c.done());
  }

  /** A linear warm-up, then a linear or cosine decay. */
  private static LearningRate rate(JsonNode in, boolean linear) {
    double steps = in.get("T").asDouble();
    double warmup = in.get("warm").asDouble();
    double last = in.get("final").asDouble();
    double peak = in.get("peak").asDouble();
    return t -> {
      if (t < warmup) {
        return last + t * (peak - last) / warmup;
      }
      return linear
          ? last + (steps - t) * (peak - last) / (steps - warmup)
          : last + (peak - last) / 2 * (1 + Math.cos(Math.PI * (t - warmup) / (steps - warmup)));
    };
  }
}
