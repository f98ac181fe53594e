package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.lab.simulation.SimulatedRun;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.run.ConfiguredMailbox;
import org.estafette.actor.run.TrainingParts;
import org.estafette.algorithm.data.ReadProgress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each toy is chosen by its name alone, and trains. {@link SignCodecTest} covers the codec. */
final class ToyMethodsTest {
  private static final String TASK =
      "data.kind=blobs model.kind=linear workers.count=4 local-steps.count=4 tokens=10000"
          + " inner.rate=0.02 evaluation.every=1 tuning=off";

  /** Opens a run with settings of the form "key=value key=value". */
  private static TrainingParts open(String settings) throws Exception {
    Map<String, String> values = new LinkedHashMap<>();
    for (String setting : (TASK + " " + settings).strip().split(" ")) {
      String[] pair = setting.split("=", 2);
      values.put(pair[0], pair[1]);
    }
    return TrainingParts.open(ConfigReader.read(null, values), ReadProgress.NONE, notice -> {});
  }

  private static double finalLoss(String settings) throws Exception {
    try (TrainingParts parts = open(settings)) {
      ConfiguredMailbox.check(parts.config());
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metric -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
      }
      return monitor.now().trainLoss();
    }
  }

  /** Simulations repeat bit for bit, so a different loss shows that the toy was used. */
  @ParameterizedTest
  @CsvSource({
    "outer.rule=damped, outer.rule=sgd",
    "outer.share=0.25, outer.rule=damped",
    "outer.aggregation.rule=first, strategy=sync",
    "inner.optimizer=sign, strategy=async",
    "schedule.kind=step, strategy=async",
    "local-steps.schedule=growing, strategy=async",
    "gossip.method=toy, strategy=gossip",
    "relay.form=toy, strategy=relay",
    "mailbox=lifo, mailbox=fifo simulation.server-seconds=0.5s",
    "mailboxes.lifo.oldest-first=true, mailbox=lifo simulation.server-seconds=0.5s",
    "data.blobs.radius=5, data.kind=blobs",
    "model.kind=linear, model.kind=mlp"
  })
  void shouldLearnAndChangeTheResult(String toy, String baseline) throws Exception {
    double without = finalLoss(baseline);
    assertThat(finalLoss(baseline)).isEqualTo(without);
    assertThat(finalLoss(baseline + " " + toy)).isNotEqualTo(without).isLessThan(Math.log(2) / 2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "outer.rule=dampd | did you mean damped?",
        "outer.rule=damped outer.share=2 | 0 < share < 1",
        "mailbox=lifo mailboxes.lifo.oldest-first=maybe | expected true or false",
        "strategy=gossip mailbox=lifo | one that works with strategy = gossip: fifo, gossip, relay",
        "strategy=gossip exchange.codec=sign | one that works with strategy = gossip: none"
      })
  void errorsShouldFollowFromTheDeclarations(String settings, String message) {
    assertThatThrownBy(() -> finalLoss(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void referenceShouldDescribeEveryOption() {
    assertThat(ConfigReader.reference().root().render())
        .contains(
            "\"damped\": SGD with shorter steps.",
            "Share of each step that is taken. [0 < share < 1]",
            "lifo.oldest-first = false: Delivers the oldest update first.");
  }
}
