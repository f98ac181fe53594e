package org.estafette.algorithm.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Momentum;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loss, gradients and ten steps against PyTorch's float64 numbers (make_model_fixtures.py). */
class ModelFixtureTest extends ModelFixtures {

  @ParameterizedTest
  @ValueSource(strings = {"gpt-tied", "gpt-untied"})
  void gptShouldGiveTheLossTheGradientsAndTheTenAdamWLossesOfPyTorch(String name)
      throws IOException {
    JsonNode fixture = fixture(name);
    JsonNode c = fixture.get("config");
    GptConfig config =
        new GptConfig(
            c.get("vocabulary").asInt(),
            c.get("context").asInt(),
            c.get("layers").asInt(),
            c.get("heads").asInt(),
            c.get("width").asInt(),
            c.get("tied").asBoolean());
    int batch = c.get("batch").asInt();
    Batch.Tokens tokens = Batch.Tokens.of(batch, config.context());
    for (int i = 0; i < tokens.tokens(); i++) {
      tokens.inputs()[i] = (3 * i + i * i) % config.vocabulary();
      tokens.targets()[i] = (5 * i + 2) % config.vocabulary();
    }
    InnerOptimizer adam =
        new AdamW(
            c.get("beta1").asDouble(),
            c.get("beta2").asDouble(),
            c.get("epsilon").asDouble(),
            c.get("weight_decay").asDouble(),
            true);
    check(fixture, () -> new Gpt(device, config, batch), tokens, adam);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mlp-relu", "mlp-tanh"})
  void mlpShouldGiveTheLossTheGradientsAndTheTenNesterovLossesOfPyTorch(String name)
      throws IOException {
    JsonNode fixture = fixture(name);
    JsonNode c = fixture.get("config");
    List<Integer> widths = new ArrayList<>();
    c.get("widths").forEach(w -> widths.add(w.asInt()));
    MlpConfig.Activation activation =
        MlpConfig.Activation.valueOf(
            c.get("activation").asText().toUpperCase(java.util.Locale.ROOT));
    MlpConfig config = new MlpConfig(widths, activation, MlpConfig.Initialization.HE);
    int batch = c.get("batch").asInt();
    Batch.Rows rows = Batch.Rows.of(batch, widths.get(0));
    for (int i = 0; i < rows.features().length; i++) {
      rows.features()[i] = (float) Math.cos(0.5 + 1.1 * i);
    }
    for (int i = 0; i < batch; i++) {
      rows.labels()[i] = (3 * i + 1) % widths.getLast();
    }
    InnerOptimizer nesterov =
        new Momentum(c.get("momentum").asDouble(), true, c.get("weight_decay").asDouble());
    check(fixture, () -> new Mlp(device, config, batch), rows, nesterov);
  }
}
