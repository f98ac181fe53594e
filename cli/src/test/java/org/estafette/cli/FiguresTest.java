package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A figure that only a user's loss knows reaches all that a run writes. */
final class FiguresTest {
  @TempDir Path dir;

  /** The model's own loss, with a figure. */
  public static final class Rewarding implements Loss {
    @Override
    public Model applyTo(Model model, Device device) {
      return new LossModel(model) {
        @Override
        public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector gradient) {
          return model.lossAndGradient(batch, x, gradient);
        }

        @Override
        public double loss(Batch batch, DeviceVector x) {
          return model.loss(batch, x);
        }

        @Override
        public void reportFigures(ObjDoubleConsumer<String> figures) {
          figures.accept("reward/mean", -0.25);
        }
      };
    }
  }

  private Path run(String command, String... settings) {
    Path out = dir.resolve("run");
    List<String> line =
        new ArrayList<>(List.of(command, "--out", out.toString(), "--workers", "2"));
    Stream.concat(
            Stream.of(
                "data.kind=mixture",
                "data.mixture=local-methods",
                "model.kind=mlp",
                "tokens=4000",
                "local-steps.count=4",
                "tuning=off",
                "run.tensorboard=true"),
            Stream.of(settings))
        .forEach(setting -> line.addAll(List.of("--set", setting)));
    InProcessCli.Result result = InProcessCli.call(line.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    return out;
  }

  private static String rewarding() {
    return "loss.kind=\"" + Rewarding.class.getName() + "\"";
  }

  private static void assertHasTheFigure(Path run) throws IOException {
    assertThat(run.resolve("metrics.jsonl"))
        .content()
        .contains("\"figures\":{\"reward/mean\":-0.25}");
    assertThat(run.resolve("report.html"))
        .content()
        .contains("<h2>reward/mean</h2>")
        .containsPattern("\"figures\":\\{\"reward\\\\?/mean\":\\[[^]]*-0.25");
    try (Stream<Path> files = Files.list(run.resolve("tensorboard"))) {
      assertThat(files.findFirst().orElseThrow())
          .content(StandardCharsets.ISO_8859_1)
          .contains("figures/reward/mean");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip"})
  void shouldArriveInASimulatedRun(String strategy) throws IOException {
    assertHasTheFigure(run("simulate", rewarding(), "strategy=" + strategy));
  }

  @Test
  @Tag("system")
  @Tag("nightly")
  void shouldArriveInARealRun() throws IOException {
    assertHasTheFigure(run("train", rewarding()));
  }

  @Test
  void aRunWithoutFiguresShouldNotMentionThem() {
    Path run = run("simulate");
    assertThat(run.resolve("metrics.jsonl")).content().doesNotContain("figures", "telemetry");
    assertThat(run.resolve("report.html")).content().doesNotContain("\"figures\":");
  }
}
