package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.outer.Rules;
import org.estafette.lab.experiment.Sender;
import org.estafette.lab.experiment.compression.LossySender;
import org.estafette.lab.experiment.compression.StreamingFragments;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;

/** Several workers of Streaming DiLoCo on quadratics with the gradient A·(x − B). */
final class StreamingReplays {
  private final JsonNode e;
  private final List<double[]> workers = new ArrayList<>();
  private final List<FlatVector> global = new ArrayList<>();
  private final FlatVector[] means;
  private final StreamingFragments streaming;
  private final boolean rounded;

  private StreamingReplays(JsonNode e, JsonNode run) {
    this.e = e;
    e.get("A").forEach(w -> workers.add(Trace.numbers(e.get("params0"))));
    for (int f = 0; f < e.get("fragments").size(); f++) {
      global.add(cut(workers.getFirst(), f));
    }
    this.means = new FlatVector[global.size()];
    this.rounded = run.get("e3m0").asBoolean();
    this.streaming =
        new StreamingFragments(
            global,
            new Rules.Nesterov(e.get("lr").asDouble(), e.get("beta").asDouble()),
            e.get("sync_every").asInt(),
            run.get("delay").asInt(),
            run.get("alpha").asDouble());
  }

  static List<Check> all(Trace t) {
    List<Check> checks = new ArrayList<>();
    for (JsonNode run : t.entry().get("runs")) {
      Compare c = t.compare("[" + checks.size() + "]");
      new StreamingReplays(t.entry().get("setup"), run).replay(run, c);
      checks.add(c.done());
    }
    return checks;
  }

  private void replay(JsonNode run, Compare c) {
    int event = 0;
    for (int step = 1; step <= e.get("steps").asInt(); step++) {
      for (int w = 0; w < workers.size(); w++) {
        double[] x = workers.get(w);
        for (int i = 0; i < x.length; i++) {
          double gradient =
              e.get("A").get(w).get(i).asDouble() * (x[i] - e.get("B").get(w).get(i).asDouble());
          x[i] -= e.get("eta").asDouble() * gradient;
        }
      }
      int launching = streaming.launching(step);
      if (launching >= 0) {
        launch(launching);
        JsonNode expected = run.get("events").get(event++);
        c.number("step " + step + " launched", expected.get("launch"), launching);
        c.vector("step " + step + " delta", expected.get("mean_delta"), means[launching]);
      }
      int merging = streaming.merging(step);
      if (merging >= 0) {
        merge(merging);
        JsonNode expected = run.get("events").get(event++);
        c.number("step " + step + " merged", expected.get("merge"), merging);
        c.vector("step " + step + " global", expected.get("global"), global.get(merging));
        c.vector(
            "step " + step + " momentum", expected.get("momentum"), streaming.momentum(merging));
      }
      for (int w = 0; w < workers.size(); w++) {
        c.vector(
            "step " + step + " worker " + w,
            run.get("local_after_each_step").get(step).get(w),
            workers.get(w));
      }
    }
    double[] x = workers.getFirst().clone();
    for (int f = 0; f < global.size(); f++) {
      paste(global.get(f), f, x);
    }
    c.vector("global", run.get("global"), x);
  }

  private void launch(int f) {
    int length = (int) global.get(f).length();
    means[f] = Float64Vector.zeros(length);
    for (double[] worker : workers) {
      Float64Vector delta = Float64Vector.zeros(length);
      streaming.pseudoGradient(f, cut(worker, f), delta);
      Sender sender =
          rounded ? LossySender.plain(length, CompressionReplays.e3m0()) : Sender.UNCOMPRESSED;
      sender.send(delta, 0);
      means[f].axpy(1.0 / workers.size(), delta);
    }
  }

  private void merge(int f) {
    streaming.apply(f, means[f]);
    for (double[] worker : workers) {
      Float64Vector own = cut(worker, f);
      streaming.merge(f, own);
      paste(own, f, worker);
    }
  }

  private Float64Vector cut(double[] x, int f) {
    JsonNode places = e.get("fragments").get(f);
    Float64Vector part = Float64Vector.zeros(places.size());
    for (int i = 0; i < places.size(); i++) {
      part.set(i, x[places.get(i).asInt()]);
    }
    return part;
  }

  private void paste(FlatVector part, int f, double[] x) {
    JsonNode places = e.get("fragments").get(f);
    for (int i = 0; i < places.size(); i++) {
      x[places.get(i).asInt()] = part.get(i);
    }
  }
}
