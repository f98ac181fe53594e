package org.estafette.actor.worker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.actor.protocol.ServerMessage.Scored;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.protocol.WorkerMessage.ForScorer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.device.Cancellation;
import org.estafette.kernel.ComputeThreads;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.estafette.training.checkpoint.VectorDigests;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.record.PlainText;
import org.estafette.training.run.RunParts;
import org.estafette.training.validation.HeldOutBatches;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates for a coordinator that cannot compute the model, with a scorer of the node's engine,
 * while the worker trains on. The scorer is used by this thread only.
 */
final class ScoringThread extends Thread {
  private static final Logger LOG = LoggerFactory.getLogger(ScoringThread.class);

  /** Identifies the worker that was asked, for the answer. */
  record Asked(int slot, int incarnation) {}

  /** Work for this thread, with a model that is closed afterwards; null for none. */
  private record Task(Runnable work, @Nullable Lease model) {}

  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
  private final RunParts parts;
  private final Consumer<Evaluated> tell;
  private final HeldOutBatches batches;
  private final int batchTokens;
  private final List<Integer> received = new ArrayList<>();
  private volatile boolean ending;
  private @Nullable Scorer scorer;
  private @Nullable Lease loaded;

  /** The digest of the model that is being validated. */
  private String awaited = "";

  /** Whether a request has failed, so that the next validation needs a new scorer. */
  private boolean broken;

  /**
   * @param tell receives the answers; called on this thread
   */
  ScoringThread(String name, RunParts parts, Consumer<Evaluated> tell) {
    super(name);
    setDaemon(true);
    int rows = parts.config().model().stepBatch();
    this.parts = parts;
    this.tell = tell;
    this.batches = new HeldOutBatches(parts.dataset(), rows);
    this.batchTokens = parts.dataset().newBatch(rows).tokens();
  }

  void ask(Asked as, ForScorer request) {
    offer(new Task(() -> answer(as, request.id(), () -> work(request)), null));
  }

  /** Prepares a validation with the worker's own copy of the model, and takes over the lease. */
  void ask(Asked as, ForScorer request, Lease copy) {
    Supplier<Result> work =
        () -> {
          work(request);
          load(copy.retain());
          return prepared();
        };
    offer(new Task(() -> answer(as, request.id(), work), copy));
  }

  /** Loads a model. This thread owns the lease from now on. */
  void load(Asked as, long id, Lease model) {
    Runnable work =
        () -> {
          // A model may arrive long after its request has timed out.
          if (VectorDigests.of(model.vector()).equals(awaited)) {
            answer(as, id, () -> load(model.retain()));
          }
        };
    offer(new Task(work, model));
  }

  /** Frees the model. The scorer stays for the next one. */
  void unload() {
    Runnable work =
        () -> {
          awaited = "";
          free();
        };
    offer(new Task(work, null));
  }

  /** Ends without finishing the current batch, if the model can be cancelled. */
  void end() {
    ending = true;
    tasks.add(new Task(() -> {}, null));
  }

  private void offer(Task task) {
    tasks.add(task);
    if (ending && tasks.remove(task)) {
      close(task); // The thread may have ended just before it was added.
    }
  }

  private static void close(Task task) {
    if (task.model() != null) {
      task.model().close();
    }
  }

  @Override
  public void run() {
    try (var _ = ComputeThreads.use(parts.threads().each())) {
      while (!ending) {
        Task task = tasks.take();
        try {
          Cancellation.run(() -> ending, task.work());
        } finally {
          close(task);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ending = true;
      for (Task left = tasks.poll(); left != null; left = tasks.poll()) {
        close(left);
      }
      closeScorer();
    }
  }

  private record Result(@Nullable Measurement measured, Scored scored) {
    static final Result DONE = new Result(null, new Scored(false, null, 0, null));
  }

  private void answer(Asked as, long id, Supplier<Result> work) {
    try {
      Result r = work.get();
      Score score = r.measured() == null ? null : r.measured().score();
      tell.accept(Evaluated.of(as.slot(), as.incarnation(), id, score, "", r.scored()));
    } catch (RuntimeException | OutOfMemoryError e) {
      if (!ending) {
        LOG.warn("cannot validate for the coordinator, training continues: {}", e.toString());
        String why = PlainText.line(PlainCause.of(e).orElse(e.toString()), PlainText.REASON);
        tell.accept(Evaluated.failed(as.slot(), as.incarnation(), id, why));
        received.clear();
        broken = true;
      }
    }
  }

  private Result work(ForScorer request) {
    return switch (request) {
      case WorkerMessage.PrepareScorer m -> prepare(m);
      case WorkerMessage.MeasureHeldOut m -> {
        Integer checksum = checksum(m.index());
        Measurement measured = checksum == null ? null : ready().measureBatch(m.index());
        yield new Result(
            measured, new Scored(true, checksum, measured == null ? 0 : measured.terms(), null));
      }
      case WorkerMessage.MoreTokens m -> {
        receive(m.tokens());
        yield Result.DONE;
      }
      case WorkerMessage.MeasureTokens m -> {
        Measurement measured = ready().measure(batch(all(m.tokens()), m.rows()));
        yield new Result(measured, new Scored(true, null, measured.terms(), null));
      }
      case WorkerMessage.ContinueText m -> new Result(null, new Scored(true, null, 0, write(m)));
    };
  }

  private Result prepare(WorkerMessage.PrepareScorer m) {
    free();
    awaited = m.digest();
    if (broken) {
      closeScorer(); // Its process may have died.
    }
    if (m.untrained() && parts.model().seeded()) {
      Float32Vector own = parts.model().initialParameters();
      if (VectorDigests.of(own).equals(awaited)) {
        load(Lease.unpooled(own));
      }
    }
    return prepared();
  }

  private Result prepared() {
    return new Result(null, new Scored(loaded != null, checksum(0), 0, null));
  }

  private Result load(Lease model) {
    free();
    loaded = model;
    if (scorer == null) {
      scorer = parts.engine().newScorer();
    }
    scorer.load((Float32Vector) model.vector());
    return Result.DONE;
  }

  private Scorer ready() {
    if (scorer == null || loaded == null) {
      throw new IllegalStateException("no model has been loaded");
    }
    return scorer;
  }

  /** The checksum of a held-out batch; null if it is missing, or the node's data is its own. */
  private @Nullable Integer checksum(int index) {
    return parts.feed().ownData() || index < 0 || index >= batches.count()
        ? null
        : batches.checksum(index);
  }

  private List<Integer> write(WorkerMessage.ContinueText m) {
    int[] prompt = all(m.tokens());
    checkTokens(prompt, 0);
    TextGenerator generator = ready().generator();
    if (generator == null) {
      throw new IllegalStateException("the model writes no text");
    }
    int most = Math.clamp(m.maxTokens(), 0, ForScorer.MAX_TOKENS);
    int[] text = generator.generate(prompt, most, m.sampling(), Set.copyOf(m.stops()), _ -> {});
    return Arrays.stream(text).boxed().toList();
  }

  private void receive(List<Integer> tokens) {
    // A generated answer that is continued comes back as part of a longer prompt.
    int longestText = ChatSettings.answerContext(parts.config(), parts.config().model().context());
    Require.argument(
        received.size() + tokens.size() <= Math.max(2L * batchTokens, longestText),
        "more tokens than a batch of %s has",
        batchTokens);
    received.addAll(tokens);
  }

  private int[] all(List<Integer> last) {
    receive(last);
    int[] all = received.stream().mapToInt(Integer::intValue).toArray();
    received.clear();
    return all;
  }

  private Batch batch(int[] both, int rows) {
    int tokens = both.length / 2;
    ModelSection keys = parts.config().model();
    Require.argument(
        rows >= 1
            && rows <= keys.stepBatch()
            && tokens != 0
            && both.length % (2 * rows) == 0
            && tokens / rows <= batchTokens / keys.stepBatch(),
        "%s inputs and targets in %s rows (expected a batch of the run)",
        both.length,
        rows);
    int[] inputs = Arrays.copyOf(both, tokens);
    int[] targets = Arrays.copyOfRange(both, tokens, both.length);
    checkTokens(inputs, 0);
    checkTokens(targets, Batch.Tokens.PADDING);
    return new Batch.Tokens(rows, tokens / rows, inputs, targets);
  }

  /** Tokens become indices on the device, so they must be within the vocabulary. */
  private void checkTokens(int[] tokens, int least) {
    int vocabulary = parts.dataset().tokenizer().vocabulary();
    for (int token : tokens) {
      if (token < least || token >= vocabulary) {
        throw new IllegalArgumentException(
            "token " + token + " (expected one of the tokenizer's " + vocabulary + ")");
      }
    }
  }

  private void free() {
    received.clear();
    if (loaded != null) {
      loaded.close();
      loaded = null;
    }
  }

  private void closeScorer() {
    Scorer old = scorer;
    scorer = null;
    broken = false;
    try {
      if (old != null) {
        old.close();
      }
    } finally {
      free();
    }
  }
}
