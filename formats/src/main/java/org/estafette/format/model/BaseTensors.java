package org.estafette.format.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Finds each tensor of a frozen model in the files of a model and its adapters. */
final class BaseTensors {
  private final Layout layout;
  private final Map<String, BaseTensor> tensors = new LinkedHashMap<>();

  /** The folders or files whose content decides the values. */
  private final List<Path> sources = new ArrayList<>();

  BaseTensors(Layout layout) {
    this.layout = layout;
  }

  /** Adds the tensors of a single file. */
  BaseTensors ofFile(Path path, UnaryOperator<String> names) throws IOException {
    sources.add(path);
    try (SafetensorsFile file = SafetensorsFile.open(path)) {
      for (TensorSpec spec : layout.tensors()) {
        put(BaseTensor.of(spec, file, file.get(names.apply(spec.name()))));
      }
    }
    return this;
  }

  /** Adds the tensors of a folder, with its adapter merged if it has one. */
  BaseTensors merged(ModelFolder folder, Set<String> replaced) throws IOException {
    StoredAdapter adapter = folder.adapters();
    if (adapter == null) {
      return whole(folder, replaced);
    }
    folder.checkAdapts(layout);
    below(folder, adapter);
    sources.add(folder.path());
    for (String name : adapter.changed()) {
      TensorSpec spec = layout.get(name);
      put(BaseTensor.computed(spec, values -> folder.readTensor(spec, values)));
    }
    return this;
  }

  /** Adds the tensors below an adapter: those of its base, and frozen ones that it brings along. */
  BaseTensors below(ModelFolder folder, StoredAdapter adapter) throws IOException {
    Set<String> replaced = new HashSet<>(adapter.layout().inFull());
    replaced.addAll(adapter.frozen().keySet());
    merged(adapter.base(), replaced);
    if (!adapter.frozen().isEmpty()) {
      sources.add(folder.path());
      try (WeightFiles own = WeightFiles.open(folder.path())) {
        for (Map.Entry<String, String> e : adapter.frozen().entrySet()) {
          put(find(layout.get(e.getKey()), own, e.getValue()));
        }
      }
    }
    return this;
  }

  private BaseTensors whole(ModelFolder folder, Set<String> replaced) throws IOException {
    sources.add(folder.path());
    try (WeightFiles weights = WeightFiles.open(folder.path())) {
      UnaryOperator<String> names = folder.form().names(weights.names());
      for (TensorSpec spec : layout.tensors()) {
        String name = names.apply(spec.name());
        if (!replaced.contains(spec.name())) {
          put(find(spec, weights, name));
        } else if (weights.names().contains(name) && weights.get(name).size() == spec.size()) {
          put(find(spec, weights, name).unused());
        } else {
          put(BaseTensor.computed(spec, zeros -> {}).unused()); // Tokens were added.
        }
      }
    }
    return this;
  }

  private static BaseTensor find(TensorSpec spec, WeightFiles files, String name)
      throws IOException {
    return BaseTensor.of(spec, files.file(name), files.get(name));
  }

  private void put(BaseTensor tensor) {
    tensors.put(tensor.name(), tensor);
  }

  BaseWeights weights(Function<TensorSpec, Rounding> rounding) {
    return new BaseWeights(layout, List.copyOf(tensors.values()), List.copyOf(sources), rounding);
  }
}
