package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.Tally;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The losses of classifiers and the curricula, as a configuration chooses them. */
final class LossesAndCurriculaTest {
  private static final String COMMON =
      "tuning=off workers.count=2 local-steps.count=4 evaluation.sample=0 evaluation.batches=1 ";
  private static final Map<String, String> TASKS =
      Map.of(
          "mlp",
          "data.kind=mixture data.mixture=local-methods data.partition=dirichlet model.kind=mlp"
              + " model.mlp.hidden=[8] model.batch=8 tokens=512",
          "logistic",
          "data.kind=logistic data.logistic.rows=256 model.kind=logistic model.batch=8 epochs=2",
          "convnet",
          "data.kind=images data.images.side=8 data.images.rows=100 model.kind=convnet"
              + " data.images.validation-rows=20 model.convnet.channels=[8] model.batch=4"
              + " tokens=256",
          "examples",
          "data.kind=\"%s\" model.gpt.layers=1 model.gpt.heads=2 model.gpt.width=16"
                  .replace("%s", Tally.Data.class.getName())
              + " model.context=16 model.batch=2 epochs=1");

  @TempDir Path dir;

  private static RunParts open(String task, String more) throws Exception {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String setting : (COMMON + TASKS.get(task) + " " + more).split(" ", -1)) {
      String[] pair = setting.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    return RunBuilder.open(
        ConfigReader.read(null, settings), DataUse.NEW, ReadProgress.NONE, _ -> {});
  }

  private static SimulatedRun simulation(RunParts parts) {
    return new SimulatedRun(parts, new RunMonitor(parts.config().tokens(), _ -> {}));
  }

  private static double[] finish(SimulatedRun run) {
    run.run(() -> run.now() > 600, _ -> {});
    assertThat(run.finished()).isTrue();
    FlatVector model = run.model().vectors().get(ServerState.PARAMETERS);
    assertThat(model.isFinite()).isTrue();
    double[] values = new double[(int) model.length()];
    Arrays.setAll(values, model::get);
    return values;
  }

  private static double[] train(String task, String more) throws Exception {
    try (RunParts parts = open(task, more);
        SimulatedRun run = simulation(parts)) {
      run.start();
      return finish(run);
    }
  }

  @ParameterizedTest
  @CsvSource({"mlp, async", "logistic, sync", "convnet, gossip"})
  void eachLossShouldChangeTheRunUnlessItsWeightsAreZero(String task, String strategy)
      throws Exception {
    String with = "strategy=" + strategy;
    double[] plain = train(task, with);
    assertThat(train(task, with + " loss.kind=fedbr")).isNotEqualTo(plain);
    assertThat(train(task, with + " loss.kind=fedbr loss.fedbr.lambda=0 loss.fedbr.mu=0"))
        .isEqualTo(plain);
    assertThat(train(task, with + " loss.kind=noisy-softmax")).isNotEqualTo(plain);
    assertThat(train(task, with + " loss.kind=noisy-softmax loss.noisy-softmax.alpha=0"))
        .isEqualTo(plain);
  }

  @ParameterizedTest
  @CsvSource({
    "mlp, async",
    "logistic, gossip",
    "convnet, sync",
    "examples, async",
    "examples, relay"
  })
  void aCurriculumShouldChangeTheRunUnlessItStartsWithAllData(String task, String strategy)
      throws Exception {
    String with = "strategy=" + strategy;
    double[] plain = train(task, with);
    assertThat(train(task, with + " data.order=curriculum"))
        .isNotEqualTo(plain)
        .isNotEqualTo(train(task, with + " data.order=anti-curriculum"))
        .isNotEqualTo(train(task, with + " data.order=curriculum data.curriculum.span=run"));
    assertThat(train(task, with + " data.order=curriculum data.curriculum.start=1"))
        .isEqualTo(plain);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "loss.kind=noisy-softmax data.order=curriculum",
        "loss.kind=fedbr loss.fedbr.projector-rate=0",
        "loss.kind=fedbr loss.fedbr.mu=0 data.order=curriculum data.transform=wafl core.width=0.5"
      })
  void aResumedRunShouldEndWithTheSameModel(String settings) throws Exception {
    try (RunParts parts = open("mlp", settings)) {
      StateCheckpoints checkpoints = parts.checkpoints(dir, 1, "resumed");
      try (SimulatedRun run = simulation(parts)) {
        run.start();
        run.run(() -> run.server().version() >= 3, _ -> {});
        run.runToRest();
        checkpoints.write(run.state());
      }
      try (SimulatedRun run = simulation(parts)) {
        run.restore(checkpoints.readSimulation(checkpoints.latest().checkpoint(), run::lease));
        assertThat(finish(run)).isEqualTo(train("mlp", settings));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "examples | loss.kind=fedbr | needs the last layer of a classifier",
        "examples | loss.kind=noisy-softmax | needs the last layer of a classifier",
        "examples | data.order=curriculum model.gpt.layers=2 stages.count=2 | single samples",
        "mlp | loss.kind=fedbr strategy=sync privacy.secure-aggregation=true | shows a part of it"
            + " to all",
        "mlp | loss.kind=fedbr inner.gradient.source=tpsgd | has losses of its own"
      })
  void whatCannotWorkShouldBeRefused(String task, String settings, String reason) {
    assertThatThrownBy(() -> open(task, settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }
}
