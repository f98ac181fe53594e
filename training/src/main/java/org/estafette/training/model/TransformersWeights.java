package org.estafette.training.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelDescription;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.process.EngineProcess;
import org.estafette.training.python.EngineCode;
import org.estafette.training.python.EnginePython;

/** Has transformers list and draw the weights of a family that the built-in engine lacks. */
public final class TransformersWeights {
  private TransformersWeights() {}

  /** See {@link ModelDescription.Tensors}. */
  public static Map<String, List<Integer>> shapes(JsonNode config, String why) {
    JsonNode answer = ask(Map.of("op", "describe", "config", config), MemorySegment.NULL, why);
    Map<String, List<Integer>> shapes = new HashMap<>();
    for (var tensor : answer.path("tensors").properties()) {
      shapes.put(tensor.getKey(), tensor.getValue().valueStream().map(JsonNode::asInt).toList());
    }
    return shapes;
  }

  /** The weights of any family, which are the same for a seed on every machine. */
  static Float32Vector draw(ModelArchitecture form, long seed) {
    String why = form.whyNotBuiltIn().orElse(null);
    if (why == null) {
      return form.randomWeights(seed);
    }
    Layout layout = form.layout();
    List<?> tensors =
        layout.tensors().stream()
            .map(t -> Map.of("name", t.name(), "shape", t.shape(), "offset", t.offset()))
            .toList();
    Float32Vector weights = Float32Vector.allocate(layout.length());
    ask(
        Map.ofEntries(
            Map.entry("op", "initialize"),
            Map.entry("config", form.content()),
            Map.entry("seed", seed),
            Map.entry("vector", tensors),
            Map.entry("length", layout.length())),
        weights.segment(),
        why);
    return weights;
  }

  private static JsonNode ask(Map<String, ?> request, MemorySegment into, String why) {
    try (EngineProcess engine = EngineCode.start(python(why))) {
      JsonNode answer =
          engine.greeting().has("error") ? engine.greeting() : engine.ask(request, List.of(), into);
      if (answer.has("error")) {
        throw new ConfigException(
            "transformers cannot make this model: "
                + answer.path("error").asText().lines().findFirst().orElse(""));
      }
      return answer;
    }
  }

  private static Path python(String why) {
    EnginePython.Found found = EnginePython.find();
    if (found.usable().isEmpty() && EnginePython.offer(why, true)) {
      found = EnginePython.find();
    }
    if (found.usable().isEmpty()) {
      throw PlainCause.attach(
          new ConfigException(
              why
                  + ", so transformers must draw its weights on this machine, but "
                  + found.whyNone()),
          EnginePython.MISSING);
    }
    return found.ranked().getFirst().path();
  }
}
