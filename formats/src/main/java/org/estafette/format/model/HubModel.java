package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.format.tokenizer.HubTokenizer;
import org.jspecify.annotations.Nullable;

/** Fetches those files of a model or adapter on the Hub that {@link ModelFolder} reads. */
public final class HubModel {
  private static final String ONLY_GGUF = ", only GGUF files" + ModelFolder.INSTEAD_OF_GGUF;

  private HubModel() {}

  /** The folder in the cache if a path spells a name on the Hub, else the path itself. */
  public static Path folder(Path location) throws IOException {
    HubName name = HubName.of(location);
    return name == null ? location : fetch(name).folder();
  }

  /** The folder of a model, without asking the Hub; null for a name that the cache lacks. */
  public static @Nullable Path cachedFolder(Path location) throws IOException {
    HubName name = HubName.of(location);
    return name == null ? location : Hub.cachedFolder(name);
  }

  /**
   * Fetches a model with its tokenizer, or an adapter without its base.
   *
   * @throws ModelFileException before any weights are fetched, if it is not supported
   */
  public static Snapshot fetch(HubName name) throws IOException {
    return Hub.ofEnvironment().fetch(name, HubModel::fetchFrom);
  }

  /** Refuses what {@link #fetch} would refuse, but fetches no weights. */
  public static Snapshot inspect(HubName name) throws IOException {
    return Hub.ofEnvironment().fetch(name, HubModel::supportedWeights);
  }

  private static void fetchFrom(Snapshot snapshot) throws IOException {
    List<String> weights = supportedWeights(snapshot);
    if (snapshot.has(AdapterConfig.NAME)) {
      snapshot.fetchPresent(List.of(FileDigests.NAME, BaseFormat.NAME));
    } else if (keepsOtherModalities(snapshot)) {
      snapshot.fetchPresent(ProcessorFiles.NAMES);
    }
    HubTokenizer.fetchPresent(snapshot);
    snapshot.fetch(weights);
  }

  private static boolean keepsOtherModalities(Snapshot snapshot) throws IOException {
    ObjectNode config =
        ConfigJson.parse(Files.readString(snapshot.folder().resolve(ModelFolder.CONFIG)));
    return ModelArchitecture.isMultimodal(config)
        && ModelArchitecture.whyNotBuiltIn(config).isPresent();
  }

  /** Checks the configuration, and names the files with the weights. */
  private static List<String> supportedWeights(Snapshot snapshot) throws IOException {
    if (snapshot.has(AdapterConfig.NAME)) {
      check(snapshot, AdapterConfig.NAME, AdapterConfig::parse);
      if (!snapshot.has(WeightFiles.ADAPTERS)) {
        throw withoutWeights(snapshot, WeightFiles.ADAPTERS, "adapter_model.bin");
      }
      return List.of(WeightFiles.ADAPTERS);
    }
    if (!snapshot.has(ModelFolder.CONFIG)) {
      throw snapshot.missing(
          ModelFolder.CONFIG,
          snapshot.hasAny(".gguf")
              ? ONLY_GGUF
              : " (expected a model in the format of transformers, or an adapter)");
    }
    check(
        snapshot,
        ModelFolder.CONFIG,
        text -> ModelArchitecture.whyNotBuiltIn(ConfigJson.parse(text)));
    return weights(snapshot);
  }

  private static void check(Snapshot snapshot, String file, Consumer<String> parser)
      throws IOException {
    snapshot.fetch(List.of(file));
    try {
      parser.accept(Files.readString(snapshot.folder().resolve(file)));
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(
          file + " of " + snapshot.name().repository() + ": " + e.getMessage(), e);
    }
  }

  private static List<String> weights(Snapshot snapshot) throws IOException {
    if (snapshot.has(WeightFiles.MODEL)) {
      return List.of(WeightFiles.MODEL);
    }
    if (!snapshot.has(WeightFiles.INDEX)) {
      throw withoutWeights(snapshot, WeightFiles.MODEL, "pytorch_model.bin");
    }
    snapshot.fetch(List.of(WeightFiles.INDEX));
    Path index = snapshot.folder().resolve(WeightFiles.INDEX);
    Set<String> shards = new TreeSet<>();
    for (JsonNode shard : new ObjectMapper().readTree(index.toFile()).path("weight_map")) {
      shards.add(shard.asText());
    }
    return List.copyOf(shards);
  }

  private static IOException withoutWeights(Snapshot snapshot, String expected, String pickle)
      throws IOException {
    if (snapshot.hasAny(".gguf")) {
      return snapshot.missing(expected, ONLY_GGUF);
    }
    return snapshot.missing(
        expected,
        snapshot.has(pickle) || snapshot.has(pickle + ".index.json")
            ? ", only a pickle, which can execute arbitrary code when loaded; if you trust it, load"
                + " it in Python, and give the folder that save_pretrained writes"
            : " (expected weights in safetensors)");
  }
}
