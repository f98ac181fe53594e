package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;

/** SparseLoCo's pushes with error feedback, by the kernel that sends them, in float32. */
final class SparseReplays {
  private static final double FLOAT32 = 1e-5;

  private SparseReplays() {}

  static List<Check> sparseLoCo(Trace t) {
    JsonNode e = t.entry();
    Compare c = new Compare(t.name(), FLOAT32);
    int chunk = e.get("chunk").asInt();
    TopK codec = new TopK(chunk, e.get("k").asInt(), TopK.Levels.SIGMA);
    Float32Vector x = vector(e.get("params0"));
    List<Float32Vector> errors = new ArrayList<>();
    int round = 0;
    for (JsonNode expected : e.get("rounds")) {
      String at = "round " + ++round;
      JsonNode workers = expected.get("workers");
      for (int w = 0; w < workers.size(); w++) {
        if (errors.size() <= w) {
          errors.add(Float32Vector.allocate(x.length()));
        }
        Float32Vector error = errors.get(w);
        Float32Vector push = vector(workers.get(w).get("delta"));
        Float32Vector bytes = Float32Vector.allocate(codec.maxBytes(x.length()));
        // Estafette keeps the whole error; the published decay is applied before.
        error.scale(e.get("error_decay").asDouble());
        codec.encode(error.address(), push.address(), x.length(), bytes.address());
        String who = at + " worker " + w;
        c.vector(who + " sent", sent(workers.get(w), chunk, (int) x.length()), push);
        c.vector(who + " error", workers.get(w).get("error"), error);
        x.axpy(-e.get("lr").asDouble() / workers.size(), push);
      }
      c.vector(at + " params", expected.get("params_mean_of_workers"), x);
    }
    return List.of(c.done());
  }

  /** The decoded values at their indices. */
  private static JsonNode sent(JsonNode worker, int chunk, int length) {
    double[] values = new double[length];
    for (int i = 0; i < worker.get("indices").size(); i++) {
      for (int j = 0; j < worker.get("indices").get(i).size(); j++) {
        int code = worker.get("codes").get(i).get(j).asInt();
        int place = worker.get("indices").get(i).get(j).asInt();
        values[i * chunk + place] = worker.get("codebook").get(code).asDouble();
      }
    }
    return new ObjectMapper().valueToTree(values);
  }

  private static Float32Vector vector(JsonNode array) {
    Float32Vector v = Float32Vector.allocate(array.size());
    v.copyFrom(Trace.vector(array));
    return v;
  }
}
