package org.estafette.simulation.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.Flush;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Devices;
import org.estafette.memory.Layout;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.junit.jupiter.api.Test;

/** A flushed chain whose forward passes take 1 s and whose backward passes take 2 s. */
class VirtualChainTest {
  private static final int BOUNDARY = 100_000;
  private static final Links INSTANT = Links.uniform(Link.INSTANT);

  private record Step(double seconds, List<Double> busy) {}

  private static Step step(
      int stages, int microBatches, boolean eightBits, Links links, Consumer<VirtualChain> before) {
    ChainPlan plan =
        new ChainPlan(
            1,
            IntStream.range(0, stages)
                .mapToObj(s ->
                    new ChainPlan.Member(
                        10 - s, new LayerRange(s, s + 1), eightBits && s < stages - 1))
                .toList(),
            microBatches,
            1,
            1);
    Layout.Builder whole = Layout.builder();
    List<Layout> layouts = IntStream.range(0, stages).mapToObj(s -> Layout.of("w" + s, 1)).toList();
    layouts.forEach(layout -> whole.add(layout.tensors().getFirst().name(), 1));
    VirtualChain chain =
        new VirtualChain(
            plan,
            (s, sender) ->
                new Stage(
                    plan,
                    s,
                    new Flush(),
                    new DryStageWork(layouts.get(s).length(), _ -> BOUNDARY),
                    sender),
            (_, operation) -> OperationTime.passes(operation, false),
            links);
    TrainerOptions options = TrainerOptions.of(AdamW.withDefaults(0), LearningRate.constant(1));
    try (ChainTrainer trainer =
        new ChainTrainer(
            plan,
            new Flush(),
            whole.build(),
            layouts,
            (_, _, _) -> {},
            options,
            Devices.open("cpu"),
            chain)) {
      before.accept(chain);
      assertThat(trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false).steps()).isOne();
      return new Step(
          chain.now(), IntStream.range(0, stages).mapToObj(chain::busySeconds).toList());
    } finally {
      assertThat(chain.outstanding()).isZero();
    }
  }

  @Test
  void aStepShouldTakeAsLongAsItsMicroBatchesAndTheBubble() {
    Step step = step(3, 16, false, INSTANT, _ -> {});
    assertThat(step.seconds()).isEqualTo(3 * (16 + 3 - 1));
    assertThat(step.busy()).containsOnly(3.0 * 16);
  }

  private static Links boundary(Link link) {
    return (from, to) ->
        from == VirtualChain.DRIVER || to == VirtualChain.DRIVER ? Link.INSTANT : link;
  }

  @Test
  void activationsGradientsAndTheNormShouldCrossTheLink() {
    assertThat(step(2, 1, false, boundary(new Link(0.5, 0)), _ -> {}).seconds())
        .isEqualTo(6 + 3 * 0.5);
    Links slow = boundary(new Link(0, 4.0 / BOUNDARY));
    assertThat(step(2, 1, false, slow, _ -> {}).seconds()).isCloseTo(6 + 2 * 4, within(0.01));
    assertThat(step(2, 1, true, slow, _ -> {}).seconds())
        .isCloseTo(6 + 2 * 34 / 32.0, within(0.15));
  }

  @Test
  void aLinkShouldCarryOnePacketAtATime() {
    assertThat(step(2, 2, false, boundary(new Link(0, 10.0 / BOUNDARY)), _ -> {}).seconds())
        .as("a forward pass, two activations, both passes, a gradient, a backward pass")
        .isCloseTo(1 + 20 + 3 + 10 + 2, within(0.01));
  }

  @Test
  void aSlowOrFrozenStageShouldHoldUpTheChain() {
    assertThat(step(2, 1, false, INSTANT, chain -> chain.slow(1, 2, 4, 2)).seconds()).isEqualTo(7);
    double frozen = Double.POSITIVE_INFINITY;
    assertThat(step(2, 1, false, INSTANT, chain -> chain.slow(1, 2, 12, frozen)).seconds())
        .isEqualTo(16);
    assertThat(step(2, 1, false, INSTANT, chain -> chain.slow(0, 1.5, 3.5, frozen)).seconds())
        .as("while it waits anyway")
        .isEqualTo(6);
  }
}
