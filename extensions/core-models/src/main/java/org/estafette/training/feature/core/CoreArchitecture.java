package org.estafette.training.feature.core;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.List;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.train.core.Cores;
import org.estafette.format.model.ModelArchitecture;

/** Describes a core as a Hugging Face model of its own. */
public final class CoreArchitecture {
  private CoreArchitecture() {}

  /**
   * @throws IllegalArgumentException if there is no core of that size
   */
  public static ModelArchitecture of(ModelArchitecture full, CoreSize size) {
    DecoderConfig core = Cores.of(full.config(), size);
    return full.edited(json -> {
      if (core instanceof GptConfig gpt) {
        json.put("n_inner", gpt.inner()).put("n_layer", gpt.layers()).remove("num_hidden_layers");
      } else {
        json.put("intermediate_size", ((LlamaConfig) core).inner());
        json.put("num_hidden_layers", core.layers());
      }
      for (String key : List.of("layer_types", "no_rope_layers")) {
        if (json.get(key) instanceof ArrayNode ofLayers) {
          while (ofLayers.size() > core.layers()) {
            ofLayers.remove(core.layers());
          }
        }
      }
    });
  }
}
