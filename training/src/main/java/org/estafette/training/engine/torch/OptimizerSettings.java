package org.estafette.training.engine.torch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.HiddenMatrix;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Muon;
import org.estafette.memory.Layout;

/** Describes an optimizer to the engine; see {@code optimizer.py}. */
final class OptimizerSettings {
  private OptimizerSettings() {}

  /** Whether the engine can take its steps. */
  static boolean knows(InnerOptimizer optimizer) {
    return optimizer instanceof AdamW || optimizer instanceof Muon;
  }

  /** For one that it {@link #knows}. */
  static Map<String, Object> of(InnerOptimizer optimizer, Layout layout, double clipNorm) {
    AdamW adam = optimizer instanceof Muon muon ? muon.others() : (AdamW) optimizer;
    Map<String, Object> settings = new HashMap<>();
    settings.put("beta1", adam.beta1());
    settings.put("beta2", adam.beta2());
    settings.put("epsilon", adam.epsilon());
    settings.put("decay", adam.weightDecay());
    settings.put("decaysAll", !adam.decayMatricesOnly());
    settings.put("clip", clipNorm);
    if (optimizer instanceof Muon muon) {
      settings.put("muon", of(muon, layout));
    }
    return settings;
  }

  private static Map<String, Object> of(Muon muon, Layout layout) {
    List<Map<String, Object>> matrices = new ArrayList<>();
    for (int i = 0; i < layout.hidden().size(); i++) {
      for (HiddenMatrix matrix : HiddenMatrix.of(layout.hidden().get(i))) {
        matrices.add(
            Map.ofEntries(
                Map.entry("offset", matrix.offset()),
                Map.entry("stride", matrix.stride()),
                Map.entry("rows", matrix.rows()),
                Map.entry("columns", matrix.columns()),
                Map.entry("turn", layout.hiddenBefore() + i),
                Map.entry("scale", muon.scale().of(matrix.rows(), matrix.columns()))));
      }
    }
    Map<String, Object> settings = new HashMap<>();
    settings.put("momentum", muon.momentum());
    settings.put("nesterov", muon.nesterov());
    settings.put("decay", muon.weightDecay());
    settings.put("period", muon.period());
    settings.put("epsilon", muon.form().epsilon());
    settings.put(
        "iterations",
        muon.form().iterations().stream().map(q -> List.of(q.a(), q.b(), q.c())).toList());
    settings.put("matrices", matrices);
    return settings;
  }
}
