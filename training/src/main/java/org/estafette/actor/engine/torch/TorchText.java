package org.estafette.actor.engine.torch;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.engine.MappedModel;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.memory.Layout;
import org.estafette.notice.Notice;

/** Writes texts with a stored model in PyTorch, outside of any run. */
public final class TorchText implements AutoCloseable {
  private final TorchHost host;
  private final Generator generator;

  /**
   * Loads the model onto the first device.
   *
   * @param context the most tokens that it reads at once
   */
  public TorchText(
      TorchDevices devices, MappedModel weights, int context, int threads, Consumer<Notice> notices)
      throws IOException {
    this.host =
        new TorchHost(devices, 0, threads, task(weights), new Passes(context, false), notices);
    try {
      Replica replica = host.newReplica(false);
      replica.put(weights.parameters());
      this.generator = new Generator(weights.form().vocabulary(), context, replica::reader);
    } catch (IOException | RuntimeException e) {
      host.close();
      throw e;
    }
  }

  /** A stored model as the engine's task. Only its adapters are parameters. */
  static TorchHost.Task task(MappedModel weights) {
    Map<String, Object> config = weights.form().content();
    Recipe recipe =
        weights
            .adapters()
            .map(adapters -> Recipe.of(config, adapters))
            .orElseGet(() -> new Recipe(config, Layout.builder().build(), List.of()));
    return new TorchHost.Task(recipe, _ -> weights.stored(), List.of(), null);
  }

  public TextGenerator generator() {
    return generator;
  }

  @Override
  public void close() {
    host.close();
  }
}
