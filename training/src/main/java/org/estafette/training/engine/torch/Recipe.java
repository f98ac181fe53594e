package org.estafette.training.engine.torch;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.algorithm.model.lora.TokenRows;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.BaseSettings;

/**
 * What the engine builds a model from.
 *
 * @param config the content of config.json
 * @param vector the tensors that the node sends as parameters; none if all are frozen
 * @param microBatches of a step; a mixture of experts balances the load within each
 * @param fromScratch whether the run began with random weights, whose routers need that balancing
 */
record Recipe(
    Map<String, Object> config,
    Layout vector,
    List<LowRank> adapters,
    List<TokenRows> rows,
    int microBatches,
    boolean fromScratch) {
  Recipe(Map<String, Object> config, Layout vector, List<LowRank> adapters) {
    this(config, vector, adapters, List.of(), 1, false);
  }

  static Recipe of(Map<String, Object> config, LoraLayout adapters) {
    return new Recipe(config, adapters.adapters(), adapters.lowRank(), adapters.rows(), 1, false);
  }

  Recipe trainedBy(RunConfig run) {
    return new Recipe(
        config, vector, adapters, rows, run.model().accumulate(), !BaseSettings.isPretrained(run));
  }

  /** {@code stored} are the tensors of the frozen base; none if all weights are trained. */
  Map<String, Object> request(List<TensorSpec> stored) {
    List<TensorSpec> tensors = vector.tensors();
    Set<String> trained = tensors.stream().map(TensorSpec::name).collect(Collectors.toSet());

    return Map.of(
        "op", "build",
        "config", config,
        "micro_batches", microBatches,
        "from_scratch", fromScratch,
        "length", vector.length(),
        "vector",
            tensors.stream()
                .map(t -> Map.of("name", t.name(), "shape", t.shape(), "offset", t.offset()))
                .toList(),
        "adapters",
            adapters.stream()
                .map(l -> Map.of("matrix", l.matrix(), "A", l.a(), "B", l.b(), "scale", l.scale()))
                .toList(),
        "rows",
            rows.stream()
                .map(r -> Map.of("matrix", r.matrix(), "name", r.name(), "tokens", r.tokens()))
                .toList(),
        "frozen",
            stored.stream().map(TensorSpec::name).filter(name -> !trained.contains(name)).toList());
  }
}
