package org.estafette.format.model;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Writes small models and adapters, named as transformers and peft name them. */
public final class TinyFolders {
  public static final String TABLE = "model.embed_tokens.weight";
  public static final String HEAD = "lm_head.weight";

  /** With the vocabulary of stories260K. */
  private static final String LLAMA =
      "'model_type': 'llama', 'vocab_size': 512, 'hidden_size': 8, 'intermediate_size': 12,"
          + " 'num_hidden_layers': 2, 'num_attention_heads': 2, 'max_position_embeddings': 32";

  private TinyFolders() {}

  /** A config.json for a Llama, with further keys in single quotes; later ones win. */
  public static String config(String more) {
    return ("{" + LLAMA + (more.isEmpty() ? "" : ", " + more) + "}").replace('\'', '"');
  }

  /** A Llama with a tokenizer. */
  public static Path model(Path folder, String more) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("config.json"), config(more));
    for (String name : new String[] {"tokenizer.json", "tokenizer_config.json"}) {
      Files.copy(PretrainedModelsTest.folder("stories260K").resolve(name), folder.resolve(name));
    }
    weights(folder, more, UnaryOperator.identity(), 0);
    return folder;
  }

  /**
   * A model of any family, with a tokenizer.
   *
   * @param config the keys of config.json, in single quotes
   * @param tensors shapes by name, in single quotes; names may have ranges such as {0-3}
   */
  public static Path listed(Path folder, String config, String tensors) throws IOException {
    model(folder, "");
    Files.writeString(folder.resolve("config.json"), ("{" + config + "}").replace('\'', '"'));
    Layout.Builder layout = Layout.builder();
    TensorRanges.read(ConfigJson.parse(("{" + tensors + "}").replace('\'', '"')))
        .forEach((name, shape) -> layout.add(name, shape.stream().mapToInt(n -> n).toArray()));
    weights(folder, layout.build(), UnaryOperator.identity(), 0);
    return folder;
  }

  /** A multimodal mixture of experts, stored under other names than transformers gives it. */
  public static Path mixture(Path folder) throws IOException {
    return listed(
        folder,
        """
        'model_type': 'mistral3', 'architectures': ['Mistral3ForConditionalGeneration'],
        'dtype': 'float32', 'tie_word_embeddings': true, 'vision_config': {'hidden_size': 64},
        'text_config': {'vocab_size': 512, 'hidden_size': 32, 'num_hidden_layers': 11,
          'num_nextn_predict_layers': 1, 'num_kv_shared_layers': 9, 'eos_token_id': 2,
          'max_position_embeddings': 99, 'dtype': 'float32', 'time_step_limit': [0, Infinity]}\
        """,
        """
        'language_model.model.embed_tokens.weight': [512, 32],
        'language_model.model.layers.{0-11}.self_attn.q_proj.weight': [32, 32],
        'language_model.model.layers.{0-11}.self_attn.k_proj.weight': [8, 32],
        'language_model.model.layers.{0-11}.norm.weight': [32],
        'language_model.model.layers.0.conv1d.weight': [32, 32, 32],
        'language_model.model.layers.0.mlp.gate.weight': [32, 32],
        'language_model.model.layers.0.mlp.experts.{0-2}.up_proj.weight': [32, 32],
        'language_model.model.layers.1.mlp.experts.down_proj': [3, 32, 32],
        'language_model.model.layers.1.mlp.experts.down_proj_bias': [32, 32],
        'language_model.model.layers.1.rotary_emb.inv_freq': [4],
        'mtp.layers.0.self_attn.q_proj.weight': [32, 32],
        'vision_tower.input_max': [],
        'vision_tower.layers.0.self_attn.q_proj.weight': [512, 128]\
        """);
  }

  /** Replaces the weights by those of such a configuration. */
  public static void weights(Path folder, String more, UnaryOperator<String> names, int seed)
      throws IOException {
    weights(folder, ModelArchitecture.parse(config(more)).layout(), names, seed);
  }

  static void weights(Path folder, Layout layout, UnaryOperator<String> names, int seed)
      throws IOException {
    Float32Vector values = Float32Vector.allocate(layout.length());
    for (TensorSpec tensor : layout.tensors()) {
      for (long i = 0; i < tensor.size(); i++) {
        values.set(tensor.offset() + i, 0.5 * Math.sin(seed + tensor.offset() + 1.7 * i * i));
      }
    }
    write(folder.resolve("model.safetensors"), layout, values, names);
  }

  /**
   * An adapter of rank 2 and alpha 6 for the model in {@code ../base}. All its values are 0.25.
   *
   * @param tensors shapes by name
   */
  public static Path adapter(Path folder, String more, Map<String, int[]> tensors)
      throws IOException {
    Files.createDirectories(folder);
    String config =
        "{'peft_type': 'LORA', 'base_model_name_or_path': '../base', 'r': 2, 'lora_alpha': 6, "
            + more
            + "}";
    Files.writeString(folder.resolve("adapter_config.json"), config.replace('\'', '"'));
    Layout.Builder builder = Layout.builder();
    new TreeMap<>(tensors).forEach(builder::add);
    Layout layout = builder.build();
    Float32Vector values = Float32Vector.allocate(layout.length());
    values.fill(0.25);
    write(
        folder.resolve("adapter_model.safetensors"), layout, values, n -> "base_model.model." + n);
    return folder;
  }

  /** A and B of that rank for the queries of these layers. */
  public static Map<String, int[]> queries(int rank, int... layers) {
    Map<String, int[]> tensors = new TreeMap<>();
    for (int layer : layers) {
      String module = "model.layers." + layer + ".self_attn.q_proj";
      tensors.put(module + ".lora_A.weight", new int[] {rank, 8});
      tensors.put(module + ".lora_B.weight", new int[] {8, rank});
    }
    return tensors;
  }

  static void write(Path file, Layout layout, Float32Vector values, UnaryOperator<String> names)
      throws IOException {
    Files.deleteIfExists(file);
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      new SafetensorsWriter()
          .add(layout, values, names)
          .writeTo(bytes -> {
            while (bytes.hasRemaining()) {
              out.write(bytes);
            }
          });
    }
  }
}
