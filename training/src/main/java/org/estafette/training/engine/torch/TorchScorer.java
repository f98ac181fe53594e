package org.estafette.training.engine.torch;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.SlidingWindow;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.ValidationPass;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.training.engine.Engine;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.model.ModelSpec;
import org.estafette.training.process.ProcessFailure;
import org.jspecify.annotations.Nullable;

/** Validates and samples on the engine's device. A lost process is replaced once. */
final class TorchScorer implements LocalScorer {
  private final TorchSession session;
  private final ModelSpec spec;
  private final Dataset data;
  private final Batch batch;
  private final int context;
  private final TorchObjective objective;
  private final Runnable onClose;
  private @Nullable Float32Vector loaded;

  /** Has the loaded parameters; null until they are needed. */
  private @Nullable Replica replica;

  TorchScorer(
      TorchSession session, Engine.Setup setup, TorchObjective objective, Runnable onClose) {
    this.session = session;
    this.spec = setup.model().spec();
    this.data = setup.feed().dataset();
    this.batch = data.newBatch(setup.size().step());
    this.context = ChatSettings.answerContext(setup.plan().config(), setup.size().context());
    this.objective = objective;
    this.onClose = onClose;
  }

  @Override
  public void load(Float32Vector parameters) {
    dropReplica();
    loaded = parameters;
  }

  @Override
  public Score score(long batches) {
    return pass(pass -> pass.score(batches));
  }

  @Override
  public Measurement measure(long batches) {
    return pass(pass -> pass.measure(batches));
  }

  @Override
  public Measurement measureBatch(long index) {
    return pass(pass -> pass.measureBatch(index));
  }

  @Override
  public Measurement measure(Batch given) {
    return pass(pass -> pass.measure(given));
  }

  @Override
  public TextGenerator generator() {

    return new TextGenerator() {
      @Override
      public int[] generate(
          int[] prompt, int most, Sampling sampling, Set<Integer> stops, IntConsumer out) {
        // No second try here: the caller has seen the first tokens already.
        return session.inOneTurn(() ->
            new SlidingWindow(context, replica().streamer(spec.vocabulary()))
                .generate(prompt, most, sampling, stops, out));
      }

      @Override
      public List<int[]> complete(List<Prompt> prompts, Set<Integer> stops) {
        return triedTwice(() -> replica().sampler(spec.vocabulary()).likeliest(prompts, stops));
      }
    };
  }

  private <T> T pass(Function<ValidationPass, T> work) {
    return triedTwice(() -> work.apply(newPass()));
  }

  private <T> T triedTwice(Supplier<T> work) {
    try {
      return work.get();
    } catch (ProcessFailure e) {
      dropReplica();
      return work.get();
    }
  }

  private ValidationPass newPass() {
    return new ValidationPass(
        new TorchModel(replica(), spec.trained(), objective, false),
        data,
        batch,
        new DeviceVector(0, 0));
  }

  private Replica replica() {
    if (replica != null) {
      return replica;
    }
    Replica made = session.newReplica(false);
    try {
      made.put(Objects.requireNonNull(loaded, "parameters before load"));
    } catch (RuntimeException e) {
      made.close();
      throw e;
    }
    replica = made;
    return made;
  }

  private void dropReplica() {
    if (replica != null) {
      replica.close();
      replica = null;
    }
  }

  @Override
  public void close() {
    dropReplica();
    onClose.run();
  }
}
