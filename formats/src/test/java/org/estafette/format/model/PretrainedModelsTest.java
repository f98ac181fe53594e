package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

/** Checks third-party models against independently computed logits. */
public class PretrainedModelsTest {
  private final Device device = Devices.open("cpu");

  /** A folder or file of the models for tests. */
  public static Path folder(String name) {
    return Path.of(System.getProperty("estafette.root"), "formats/src/test/resources/models", name);
  }

  @Test
  void storiesShouldHaveTheReferenceLogits() throws IOException {
    ModelFolder folder = ModelFolder.open(folder("stories260K"));
    JsonNode all =
        new ObjectMapper().readTree(folder.path().resolve("reference-logits.json").toFile());
    for (JsonNode prompt : all.get("prompts")) {
      int[] tokens = ints(prompt.get("input_ids"));
      float[][] logits = logits(folder, tokens);
      double worst = 0;
      for (int p = 0; p < tokens.length; p++) {
        for (int v = 0; v < logits[p].length; v++) {
          double expected = prompt.get("logits").get(p).get(v).asDouble();
          worst = Math.max(worst, Math.abs(logits[p][v] - expected));
        }
      }
      assertThat(worst).as(prompt.get("prompt").asText()).isLessThan(1e-4);
    }
  }

  @Test
  void gpt2ShouldHaveTheLogitsOfTransformers() throws IOException {
    ModelFolder folder = ModelFolder.open(folder("gpt2-tiny-random"));
    JsonNode golden =
        new ObjectMapper().readTree(folder.path().resolve("gpt2_tiny_golden.json").toFile());
    int[] tokens = ints(golden.get("input_ids"));
    float[][] logits = logits(folder, tokens);
    int vocabulary = logits[0].length;
    double worst = 0;
    for (int i = 0; i < tokens.length * vocabulary; i++) {
      double expected = golden.get("logits").get(i).asDouble();
      worst = Math.max(worst, Math.abs(logits[i / vocabulary][i % vocabulary] - expected));
    }
    assertThat(worst).isLessThan(1e-4);
  }

  @Test
  void storiesShouldMatchTheReferenceWithGreedyDecoding() throws IOException {
    ModelFolder folder = ModelFolder.open(folder("stories260K"));
    int[] expected =
        Arrays.stream(
                Files.readString(folder.path().resolve("greedy-tokens.txt")).strip().split(" "))
            .mapToInt(Integer::parseInt)
            .toArray();
    assertThat(expected).hasSize(256);
    Float32Vector parameters = folder.parameters();
    try (LanguageModel model = folder.form().create(device, TextLimits.ofOneText(512));
        DeviceArena arena = device.allocate("test", parameters.length())) {
      device.upload(parameters, arena.all());
      int[] tokens =
          new Generator(model, arena.all())
              .generate(
                  new int[] {1, 403, 407, 261, 378}, 256, Sampling.greedy(), Set.of(), token -> {});
      assertThat(tokens).isEqualTo(expected);
    }
  }

  private static int[] ints(JsonNode list) {
    return list.valueStream().mapToInt(JsonNode::asInt).toArray();
  }

  /**
   * Logits of each position: the first two tokens at once, and the others one by one with the
   * cache.
   */
  private float[][] logits(ModelFolder folder, int[] tokens) throws IOException {
    Float32Vector parameters = folder.parameters();
    float[][] logits = new float[tokens.length][folder.form().vocabulary()];
    try (LanguageModel model = folder.form().create(device, TextLimits.ofOneText(tokens.length));
        KeyValueCache cache = model.newCache();
        DeviceArena arena = device.allocate("test", parameters.length())) {
      device.upload(parameters, arena.all());
      model.logits(tokens, 0, 1, arena.all(), cache, logits[0]);
      cache.clear();
      model.logits(tokens, 0, 2, arena.all(), cache, logits[1]);
      for (int p = 2; p < tokens.length; p++) {
        model.logits(tokens, p, 1, arena.all(), cache, logits[p]);
      }
    }
    return logits;
  }
}
