package org.estafette.training.checkpoint;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.Dtype;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.Checkpoint.NamedVector;

/**
 * Writes a model's weights as Hugging Face does: {@code model.safetensors}, or several files and an
 * index if that would be large.
 *
 * @param maxFileBytes size limit of a file; only a single larger tensor may exceed it
 */
record WeightWriter(Dtype dtype, long maxFileBytes) {
  /** 5 GB, the limit in Python's transformers. */
  static final long DEFAULT_MAX_FILE_BYTES = 5_000_000_000L;

  /** Writes all tensors, into the file {@code singleName} if one file is enough. */
  void write(String singleName, NamedVector model, UnaryOperator<String> names, FolderWriter out)
      throws IOException {
    BiConsumer<SafetensorsWriter, TensorSpec> add =
        (to, t) -> to.add(t, model.vector(), names.apply(t.name()), dtype);
    write(singleName, model.layout(), add, names, out);
  }

  /** The same for an export, whose tensors are read one at a time. */
  void write(ModelExport model, FolderWriter out) throws IOException {
    UnaryOperator<String> names = model.names();
    BiConsumer<SafetensorsWriter, TensorSpec> add =
        (to, t) -> {
          StoredMatrix stored = model.copied().get(t.name());
          if (stored == null) {
            to.add(t, model.parameters(), names.apply(t.name()), dtype);
          } else {
            to.copy(t, stored, names.apply(t.name()));
          }
        };
    write(WeightFiles.MODEL, model.layout(), add, names, out);
  }

  private void write(
      String singleName,
      Layout layout,
      BiConsumer<SafetensorsWriter, TensorSpec> add,
      UnaryOperator<String> names,
      FolderWriter out)
      throws IOException {
    List<List<TensorSpec>> parts = parts(layout);
    if (parts.size() == 1) {
      out.tensors(singleName, file(parts.getFirst(), add));
      return;
    }
    ObjectNode index = JsonNodeFactory.instance.objectNode();
    index.putObject("metadata").put("total_size", layout.parameters() * dtype.bytes());
    ObjectNode weightMap = index.putObject("weight_map");
    for (int i = 0; i < parts.size(); i++) {
      String name = Texts.format("model-%05d-of-%05d.safetensors", i + 1, parts.size());
      parts.get(i).forEach(tensor -> weightMap.put(names.apply(tensor.name()), name));
      out.tensors(name, file(parts.get(i), add));
    }
    out.json(WeightFiles.INDEX, index);
  }

  private static SafetensorsWriter file(
      List<TensorSpec> tensors, BiConsumer<SafetensorsWriter, TensorSpec> add) {
    // transformers requires this entry.
    SafetensorsWriter writer = new SafetensorsWriter().metadata("format", "pt");
    tensors.forEach(tensor -> add.accept(writer, tensor));
    return writer;
  }

  private List<List<TensorSpec>> parts(Layout layout) {
    List<List<TensorSpec>> parts = new ArrayList<>();
    long bytes = 0;
    for (TensorSpec tensor : layout.tensors()) {
      long size = tensor.size() * dtype.bytes();
      if (parts.isEmpty() || bytes + size > maxFileBytes) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.getLast().add(tensor);
      bytes += size;
    }
    return parts;
  }
}
