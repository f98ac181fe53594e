package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.model.TinyFolders;
import org.estafette.format.model.Transformers;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Small models to export. JSON is given in single quotes. */
final class Samples {
  static final String CHATML =
      "{% for m in messages %}<|im_start|>{{ m.role }}\n{{ m.content }}<|im_end|>\n{% endfor %}"
          + "{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SIZES =
      "'vocab_size': 256, 'hidden_size': 64, 'intermediate_size': 96, 'num_attention_heads': 4,"
          + " 'num_key_value_heads': 2, 'max_position_embeddings': 128, 'pad_token_id': null";

  private Samples() {}

  /** A Llama over bytes, unless further keys of config.json say otherwise. */
  static Path model(Path folder, String more) throws IOException {
    Files.createDirectories(folder);
    String config = TinyFolders.config(SIZES + (more.isEmpty() ? "" : ", " + more));
    Files.writeString(folder.resolve("config.json"), config);
    ModelArchitecture form = ModelArchitecture.parse(config);
    boolean zeroCentered = form.config() instanceof LlamaConfig c && c.variant().zeroCentered();
    weights(folder, form.layout(), random(form.layout(), zeroCentered ? -0.2 : 0.8));
    return tokenizer(folder, new ByteTokenizer().files());
  }

  /**
   * Weights so large that attention is sharp and every tensor matters. Matrices have the levels of
   * q4_0, so that no type loses much of them.
   *
   * @param norm the mean of the norms' weights, to which some families add 1
   */
  private static Float32Vector random(Layout layout, double norm) {
    Random random = new Random(1);
    Float32Vector values = Float32Vector.allocate(layout.length());
    for (TensorSpec tensor : layout.tensors()) {
      for (long i = 0; i < tensor.size(); i++) {
        double value;
        if (tensor.shape().size() == 2) {
          value = (i % 32 == i / 32 % 32 ? -8 : random.nextInt(15) - 7) * 0.0301;
        } else {
          value = (tensor.name().endsWith(".bias") ? 0 : norm) + 0.3 * random.nextGaussian();
        }
        values.set(tensor.offset() + i, value);
      }
    }
    return values;
  }

  static void weights(Path folder, Layout layout, Float32Vector values) throws IOException {
    try (FileChannel out = create(folder.resolve("model.safetensors"))) {
      new SafetensorsWriter().add(layout, values, Transformers.names()).writeTo(out::write);
    }
  }

  static Path tokenizer(Path folder, Map<String, byte[]> files) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    return folder;
  }

  /** The files of one of the tokenizers for tests. */
  static Map<String, byte[]> tokenizer(String name) throws IOException {
    Path all =
        Path.of(System.getProperty("estafette.root"), "formats/src/test/resources/tokenizers");
    return TokenizerFolder.open(all.resolve(name)).files();
  }

  static ObjectNode json(String text) throws IOException {
    return (ObjectNode) JSON.readTree(text.replace('\'', '"'));
  }

  static void edit(Path file, Consumer<ObjectNode> change) throws IOException {
    ObjectNode json = Files.exists(file) ? (ObjectNode) JSON.readTree(file.toFile()) : json("{}");
    change.accept(json);
    JSON.writeValue(file.toFile(), json);
  }

  /** Sets keys of a JSON file. */
  static void set(Path file, String keys) throws IOException {
    ObjectNode values = json("{" + keys + "}");
    edit(file, json -> json.setAll(values));
  }

  static GgufModel open(Path folder, GgufType type) throws IOException {
    ModelFolder model = ModelFolder.open(folder);
    return GgufModel.of(model, model.tokenizer(), type, false, false);
  }

  /** Writes a GGUF file into the model's folder. */
  static Path export(Path folder, GgufType type) throws IOException {
    Path file = folder.resolve(type + ".gguf");
    try (FileChannel out = create(file)) {
      open(folder, type).writeTo(out::write, "my-phi-3", ModelTerms.of(folder));
    }
    return file;
  }

  private static FileChannel create(Path file) throws IOException {
    Files.deleteIfExists(file);
    return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }
}
