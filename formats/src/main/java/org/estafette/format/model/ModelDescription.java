package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.format.GitLfs;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.tokenizer.HubTokenizer;

/**
 * The configuration and the tokenizer of a model, whose weights are not wanted.
 *
 * @param location how a run records it: by name and commit, or by absolute path
 * @param config the text of its config.json
 */
public record ModelDescription(Path folder, String location, String config) {
  /** Finds out which tensors a model has that the built-in engine lacks. */
  @FunctionalInterface
  public interface Tensors {
    /**
     * @param why the built-in engine cannot compute it
     * @return their shapes, by the names under which they are saved
     */
    Map<String, List<Integer>> of(JsonNode config, String why);
  }

  /**
   * Opens a folder, or fetches all but the weights of a name on the Hub.
   *
   * @throws ModelFileException if it has no config.json
   */
  public static ModelDescription open(Path path) throws IOException {
    HubName name = HubName.of(path);
    Snapshot fetched =
        name == null ? null : Hub.ofEnvironment().fetch(name, ModelDescription::fetch);
    Path folder = fetched == null ? path : fetched.folder();
    Path config = folder.resolve(ModelFolder.CONFIG);
    if (!Files.isRegularFile(config)) {
      String expected =
          ModelFolder.hasAdapters(folder)
              ? "a whole model, and not an adapter"
              : "a folder with that file and a tokenizer, in Hugging Face format";
      throw ModelFileException.formatted(
          "%s has no %s (expected %s)", path, ModelFolder.CONFIG, expected);
    }
    GitLfs.refusePointer(config);
    return new ModelDescription(
        folder,
        fetched == null ? path.toAbsolutePath().normalize().toString() : fetched.name().toString(),
        Files.readString(config));
  }

  private static void fetch(Snapshot snapshot) throws IOException {
    HubTokenizer.fetchPresent(snapshot);
    snapshot.fetch(List.of(ModelFolder.CONFIG));
  }

  /**
   * The model that it describes.
   *
   * @throws ModelFileException if no engine can train it
   */
  public ModelArchitecture form(Tensors listing) throws ModelFileException {
    try {
      ObjectNode json = ConfigJson.parse(config);
      // These say how the weights were stored, which are drawn anew.
      json.remove(List.of("quantization_config", "quantization", "transformers_weights"));
      Optional<String> reason = ModelArchitecture.whyNotBuiltIn(json);
      return reason.isEmpty()
          ? ModelArchitecture.parse(json.toString())
          : ModelArchitecture.listed(json, reason.get(), listing.of(json, reason.get()));
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(folder.resolve(ModelFolder.CONFIG) + ": " + e.getMessage(), e);
    }
  }
}
