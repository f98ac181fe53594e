package org.estafette.training.engine;

import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Footprint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.process.BufferDamping;
import org.estafette.training.process.Processes;
import org.estafette.training.process.TrainerPlan;
import org.jspecify.annotations.Nullable;

/**
 * Workers hand their rounds to the user's own program, which brings data, loss and optimizer.
 *
 * @param processes null if the programs run on other nodes only
 * @param scorers validates if the run's model is a built-in one; null if only programs can
 */
public record ScriptEngine(
    Engine.Setup setup, @Nullable Processes processes, @Nullable Engine scorers) implements Engine {

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    if (processes == null) {
      throw new ConfigException(
          "only your training processes can compute this model (expected `estafette train` or"
              + " `estafette node` with their command at the end: -- python3 train.py)");
    }
    RunConfig config = setup.plan().config();
    StepBudget budget = setup.feed().budget();
    return processes.newTrainer(
        index,
        new TrainerPlan(
            setup.model().layout(),
            setup.model().saved().names(),
            steps -> ConfiguredMethods.rate(config, steps > 0 ? steps : stepsOfTokens(budget)),
            config.inner().rate(),
            setup.feed().dataset().shards(),
            setup.feed().queued(),
            setup.plan().exchange() == ExchangeKind.PEERS,
            bufferDamping(config),
            encoder,
            config.workers().timeout().toNanos() / 1e9,
            budget::measured));
  }

  private static long stepsOfTokens(StepBudget budget) {
    return budget.measuresTokens() ? budget.stepsOfMeanSize(budget.tokens()) : budget.steps();
  }

  private static BufferDamping bufferDamping(RunConfig config) {
    if (!config.server().outer().byAgreement()) {
      return BufferDamping.NONE;
    }
    return config.schedule().perShard() ? BufferDamping.FOR_ANY_CROWD : BufferDamping.BY_STRIDE;
  }

  @Override
  public boolean scores() {
    return scorers != null;
  }

  @Override
  public LocalScorer newScorer() {
    return Objects.requireNonNull(scorers, "only the programs can validate").newScorer();
  }

  /** The memory of the programs themselves is unknown. */
  @Override
  public Memory memory() {
    long bytes = Processes.SHARED_VECTORS * Float.BYTES * setup.model().layout().length();
    Footprint worker =
        Footprint.of("worker", "shared with the training process", Footprint.Place.HOST, bytes);
    return new Memory(Footprint.NONE, Footprint.NONE, Footprint.NONE, worker, Footprint.NONE);
  }

  @Override
  public boolean runsPrograms() {
    return processes != null;
  }

  @Override
  public Site site() {
    return Site.PROCESS;
  }

  @Override
  public Map<String, String> facts() {
    return processes == null
        ? Map.of("device", setup.devices().describe())
        : Map.of("process", processes.toString());
  }

  @Override
  public void stopLaunching() {
    if (processes != null) {
      processes.stopLaunching();
    }
  }

  @Override
  public void close() {
    if (scorers != null) {
      scorers.close();
    }
  }
}
