package org.estafette.algorithm.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Momentum;
import org.junit.jupiter.api.Test;

/** Loss, gradients and ten steps against numpy's (make_convnet_fixture.py). */
final class ConvNetFixtureTest extends ModelFixtures {

  @Test
  void convNetShouldGiveTheLossTheGradientsAndTheTenNesterovLossesOfItsDefinition()
      throws IOException {
    JsonNode fixture = fixture("convnet");
    JsonNode c = fixture.get("config");
    ImageForm form =
        new ImageForm(c.get("height").asInt(), c.get("width").asInt(), c.get("inputs").asInt());
    List<Integer> channels = new ArrayList<>();
    c.get("channels").forEach(w -> channels.add(w.asInt()));
    ConvNetConfig config =
        new ConvNetConfig(form, channels, c.get("groups").asInt(), c.get("classes").asInt());
    int batch = c.get("batch").asInt();
    Batch.Rows rows = Batch.Rows.of(batch, form.size());
    for (int i = 0; i < rows.features().length; i++) {
      rows.features()[i] = (float) Math.cos(0.5 + 1.1 * i);
    }
    for (int i = 0; i < batch; i++) {
      rows.labels()[i] = (2 * i + 1) % config.classes();
    }
    InnerOptimizer nesterov =
        new Momentum(c.get("momentum").asDouble(), true, c.get("weight_decay").asDouble());
    check(fixture, () -> new ConvNet(device, config, batch), rows, nesterov);
  }
}
