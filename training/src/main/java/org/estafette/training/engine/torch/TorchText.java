package org.estafette.training.engine.torch;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.algorithm.model.SlidingWindow;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.memory.Layout;
import org.estafette.notice.Notice;
import org.estafette.training.engine.MappedModel;

/** Writes texts with a stored model in PyTorch, outside of any run. */
public final class TorchText implements AutoCloseable {
  private final TorchSession session;
  private final TextGenerator generator;

  /** Loads the model onto the first device. It reads at most {@code context} tokens at once. */
  public TorchText(
      TorchDevices devices, MappedModel weights, int context, int threads, Consumer<Notice> notices)
      throws IOException {
    this.session =
        new TorchSession(devices, 0, threads, task(weights), new Passes(context, false), notices);
    try {
      Replica replica = session.newReplica(false);
      replica.put(weights.parameters());
      this.generator = new SlidingWindow(context, replica.streamer(weights.form().vocabulary()));
    } catch (IOException | RuntimeException e) {
      session.close();
      throw e;
    }
  }

  /** A stored model as the engine's task. Only its adapters are parameters. */
  static TorchSession.Task task(MappedModel weights) {
    Map<String, Object> config = weights.form().content();
    Recipe recipe =
        weights
            .adapters()
            .map(adapters -> Recipe.of(config, adapters))
            .orElseGet(() -> new Recipe(config, Layout.builder().build(), List.of()));
    return new TorchSession.Task(
        recipe, _ -> weights.stored(), List.of(), new TorchObjective.Tokens());
  }

  public TextGenerator generator() {
    return generator;
  }

  @Override
  public void close() {
    session.close();
  }
}
