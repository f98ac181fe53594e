package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Datasets;
import org.estafette.training.plan.Facts;
import org.junit.jupiter.api.Test;

/** What a node gets of a run's table or flow. */
final class ServedTableTest extends SampleServing {

  @Test
  void ofATableOnlyTheColumnsInUseShouldBeServed() throws IOException {
    Path table =
        write(
            "t.csv",
            101,
            i -> i == 0 ? "name,age,ward,ill" : SECRET + "," + i + ",w" + i % 3 + "," + i % 2);
    RunConfig given =
        ConfigReader.read(
            null,
            Map.of(
                "data.kind", "table",
                "data.path", table.toString(),
                "data.table.label", "ill",
                "data.table.ignore", "[name]",
                "model.kind", "multimodn",
                "files.serve-data", "true"));
    TwoDisks.Run run =
        disks.opened(
            DataUse.NEW.read(given, new Datasets(Facts.NONE, ReadProgress.NONE, _ -> {})).config());
    assertThat(assertSameBatches(run)).isInstanceOf(TableDataset.class);
    assertThat(served(run)).doesNotContain(SECRET);
  }

  @Test
  void shouldFetchAFlowOnlyIfATransformReadsIt() throws IOException {
    Path flow = TwoDisks.noise(disks.a.resolve("flow.safetensors"), 100, 1);
    String key = Part.FLOW.key;
    TwoDisks.Run run =
        disks.run(
            "data.kind", "warped", "data.transform", "latent-noise", key, "@/flow.safetensors");
    assertThat(Path.of(run.join().config().source().getString("estafette." + key)))
        .startsWith(disks.b)
        .hasSameBinaryContentAs(flow);
    assertThat(disks.run("data.kind", "warped", key, "@/flow.safetensors").listed().get(Part.FLOW))
        .isNull();
  }

  @Test
  void shouldRefuseSeveralTables() {
    assertThatThrownBy(() -> disks.run("data.kind", "table", "data.path", "[a.csv, b.csv]"))
        .hasMessageContaining("only text and chats can be joined");
  }
}
