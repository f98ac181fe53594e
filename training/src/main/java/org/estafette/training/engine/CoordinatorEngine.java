package org.estafette.training.engine;

import java.util.Map;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Footprint;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Stands in on a machine that hosts a run, but cannot compute its model. The nodes train, and one
 * of them validates. It loads no weights.
 *
 * @param why this machine cannot compute the model, such as "qwen3_5 needs PyTorch"
 */
public record CoordinatorEngine(String why) implements Engine {

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    throw new ConfigException(
        "a worker on a machine that cannot compute the model: "
            + why
            + " (expected --nodes-only, so that only the nodes that join train)");
  }

  @Override
  public boolean scores() {
    return false;
  }

  @Override
  public LocalScorer newScorer() {
    throw new ConfigException("this machine cannot compute the model: " + why);
  }

  @Override
  public Memory memory() {
    Footprint none = Footprint.NONE;
    return new Memory(none, none, none, none, none);
  }

  @Override
  public Site site() {
    return Site.PROCESS;
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("device", "none here, so the nodes train and validate: " + why);
  }

  @Override
  public void close() {}
}
