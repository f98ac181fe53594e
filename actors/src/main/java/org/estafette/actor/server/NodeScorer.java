package org.estafette.actor.server;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.actor.protocol.ServerMessage.Scored;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.protocol.WorkerMessage.ForScorer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.VectorDigests;
import org.estafette.training.record.PlainText;
import org.estafette.training.run.RunParts;
import org.estafette.training.validation.HeldOutBatches;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a node measure a language model that this machine cannot compute. The node gets the
 * parameters once, and then one request for each batch, so another can take over at any batch.
 *
 * <p>A node that shows the checksum of the run's held-out data reads its own copy. Any other node
 * is sent the tokens, if the run serves its data.
 */
final class NodeScorer implements Scorer {
  private static final Logger LOG = LoggerFactory.getLogger(NodeScorer.class);

  /** The workers of the run. Any method throws a CancellationException once the run is over. */
  interface Nodes {
    /**
     * A worker that can validate, which may have to join first.
     *
     * @throws java.util.concurrent.CancellationException if there is none
     */
    RegisteredWorker choose(Set<RegisteredWorker> failed);

    /**
     * Sends the request, built from a new id, and returns the answer; null if the worker has left.
     */
    @Nullable Evaluated ask(RegisteredWorker worker, LongFunction<ForScorer> request);

    /** Sends parameters for the worker to load, and returns the answer; null if it has left. */
    @Nullable Evaluated send(RegisteredWorker worker, Float32Vector parameters);

    /** Whether the worker should measure its own copy of the model, to save the transfer. */
    boolean copyWillDo(RegisteredWorker worker, Float32Vector parameters);

    /** Lets the worker free the parameters. */
    void unload(RegisteredWorker worker);
  }

  /** The worker that was asked is of no use for this validation. */
  private static class Unusable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unusable(String why) {
      super(why, null, false, false);
    }
  }

  /** The worker has left without an answer, which is no failure worth a warning. */
  private static final class Left extends Unusable {
    private static final long serialVersionUID = 1L;

    Left() {
      super("it has left");
    }
  }

  private final Nodes nodes;
  private final RunParts parts;
  private final HeldOutBatches batches;
  private final boolean servesData;
  private final Set<RegisteredWorker> failed = new HashSet<>();
  private @Nullable String untrained;
  private @Nullable Float32Vector parameters;
  private String digest = "";

  /** The worker that has loaded the parameters. */
  private @Nullable RegisteredWorker loaded;

  private boolean hasCopy;
  private boolean measuredCopy;

  /**
   * @param servesData whether a node without the run's data may see the held-out part
   */
  NodeScorer(Nodes nodes, RunParts parts, boolean servesData) {
    this.nodes = nodes;
    this.parts = parts;
    this.batches = new HeldOutBatches(parts.dataset(), parts.config().model().stepBatch());
    this.servesData = servesData;
  }

  @Override
  public void load(Float32Vector next) {
    String ofNext = VectorDigests.of(next);
    if (!ofNext.equals(digest) || parameters == null) {
      unload();
      measuredCopy = false;
    }
    parameters = next;
    digest = ofNext;
  }

  @Override
  public Score score(long count) {
    long all = Math.min(count, batches.count());
    return sum(LongStream.range(0, all).mapToObj(this::measureBatch).toList()).score();
  }

  @Override
  public Measurement measureBatch(long index) {
    int number = Math.toIntExact(index);
    List<Batch> contents = batches.measured(number);
    return onNode(worker -> {
      if (hasCopy) {
        Evaluated answer = ask(worker, id -> new WorkerMessage.MeasureHeldOut(id, number));
        if (showsCopy(answer, number)) {
          return measurement(answer, contents);
        }
      }
      return sum(contents.stream().map(batch -> measure(worker, batch)).toList());
    });
  }

  @Override
  public Measurement measure(Batch batch) {
    return onNode(worker -> measure(worker, batch));
  }

  private Measurement measure(RegisteredWorker worker, Batch batch) {
    if (!(batch instanceof Batch.Tokens text)) {
      throw new IllegalArgumentException("rows of features (expected tokens to send to a node)");
    }
    List<Integer> rest =
        sendAllButLast(
            worker,
            IntStream.concat(
                Arrays.stream(text.inputs(), 0, text.tokens()),
                Arrays.stream(text.targets(), 0, text.tokens())));
    return measurement(
        ask(worker, id -> new WorkerMessage.MeasureTokens(id, rest, text.size())), List.of(batch));
  }

  @Override
  public TextGenerator generator() {
    return this::generate;
  }

  private int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    int most = Math.min(maxTokens, ForScorer.MAX_TOKENS);
    Evaluated answer =
        onNode(worker -> {
          List<Integer> rest = sendAllButLast(worker, Arrays.stream(prompt));
          // A failed text sample is no reason to move the validation to another node.
          return present(
              nodes.ask(
                  worker,
                  id ->
                      new WorkerMessage.ContinueText(
                          id, rest, most, sampling, List.copyOf(stops))));
        });
    List<Integer> text = scored(checked(answer)).text();
    int vocabulary = parts.model().spec().vocabulary();
    if (text == null
        || text.size() > most
        || text.stream().anyMatch(t -> t == null || t < 0 || t >= vocabulary)) {
      throw new Unusable("the node's answer is no text of at most " + most + " tokens");
    }
    text.forEach(out::accept);
    return text.stream().mapToInt(Integer::intValue).toArray();
  }

  /** Sends the tokens in pieces, and returns the last piece, which goes with the request itself. */
  private List<Integer> sendAllButLast(RegisteredWorker worker, IntStream tokens) {
    List<Integer> rest = tokens.boxed().toList();
    while (rest.size() > ForScorer.MAX_TOKENS) {
      List<Integer> piece = List.copyOf(rest.subList(0, ForScorer.MAX_TOKENS));
      ask(worker, id -> new WorkerMessage.MoreTokens(id, piece));
      rest = rest.subList(ForScorer.MAX_TOKENS, rest.size());
    }
    return List.copyOf(rest);
  }

  /** Runs the work on one worker after another until it succeeds. */
  private <T> T onNode(Function<RegisteredWorker, T> work) {
    while (true) {
      RegisteredWorker worker = loaded == null ? nodes.choose(failed) : loaded;
      try {
        if (loaded == null) {
          loaded = worker;
          prepare(worker);
        }
        return work.apply(worker);
      } catch (Unusable e) {
        if (!(e instanceof Left)) {
          LOG.warn("{} cannot validate: {}", worker.id(), e.getMessage());
        }
        failed.add(worker);
        unload();
      }
    }
  }

  /** The request precedes the parameters, which could otherwise overtake the registration. */
  private void prepare(RegisteredWorker worker) {
    boolean toMake = isUntrained();
    Float32Vector model = Objects.requireNonNull(parameters, "nothing is loaded");
    boolean ownCopy = !toMake && nodes.copyWillDo(worker, model);
    Evaluated ready =
        ask(worker, id -> new WorkerMessage.PrepareScorer(id, digest, toMake, ownCopy));
    hasCopy = showsCopy(ready, 0);
    if (!(toMake || ownCopy) || !scored(ready).loaded()) {
      checked(present(nodes.send(worker, model)));
    } else {
      measuredCopy |= ownCopy;
    }
  }

  @Override
  public boolean measuredCopy() {
    return measuredCopy;
  }

  /** Whether the parameters are new adapters, which a node can make from the seed. */
  private boolean isUntrained() {
    if (untrained == null) {
      boolean adapters = parts.model().seeded() && parts.config().model().lora().isPresent();
      untrained = adapters ? VectorDigests.of(parts.model().initialParameters()) : "";
    }
    return digest.equals(untrained);
  }

  /**
   * Whether the worker has the run's held-out batch of that index.
   *
   * @throws Unusable if it does not, and may not be sent the batch
   */
  private boolean showsCopy(Evaluated answer, int index) {
    boolean same = Objects.equals(scored(answer).checksum(), batches.checksum(index));
    if (!same && !servesData) {
      throw new Unusable("its held-out data is not the run's, which this machine keeps to itself");
    }
    return same;
  }

  private Evaluated ask(RegisteredWorker worker, LongFunction<ForScorer> request) {
    return checked(present(nodes.ask(worker, request)));
  }

  private static Evaluated present(@Nullable Evaluated answer) {
    if (answer == null) {
      throw new Left();
    }
    return answer;
  }

  private static Evaluated checked(Evaluated answer) {
    String failure = PlainText.line(answer.failure(), PlainText.REASON);
    if (!failure.isEmpty()) {
      throw new Unusable(failure);
    }
    return answer;
  }

  private static Scored scored(Evaluated answer) {
    Scored scored = answer.scored();
    if (scored == null) {
      throw new Unusable("its answer is incomplete");
    }
    return scored;
  }

  /** Takes only the score and the number of terms from the node. A diverged model's loss is NaN. */
  private static Measurement measurement(Evaluated answer, List<Batch> of) {
    long tokens = of.stream().mapToLong(Batch::unpadded).sum();
    long terms = scored(answer).terms();
    double accuracy = answer.accuracy();
    if (!answer.measured()
        || answer.loss() < 0
        || terms < 1
        || terms > tokens
        || accuracy < 0
        || accuracy > 1) {
      throw new Unusable(
          Texts.format(
              "its answer is no score of %d tokens (%d terms, loss %s, accuracy %s)",
              tokens, terms, answer.loss(), accuracy));
    }
    long counted = of.stream().mapToLong(Batch::counted).sum();
    return new Measurement(
        new Score(answer.loss(), accuracy), of.size(), tokens, tokens, counted, terms);
  }

  private static Measurement sum(List<Measurement> all) {
    if (all.size() == 1) {
      return all.getFirst();
    }
    long terms = all.stream().mapToLong(Measurement::terms).sum();
    long tokens = all.stream().mapToLong(Measurement::tokens).sum();
    return new Measurement(
        new Score(
            all.stream().mapToDouble(m -> m.terms() * m.score().loss()).sum() / terms,
            all.stream().mapToDouble(m -> m.terms() * m.score().accuracy()).sum() / terms),
        all.stream().mapToLong(Measurement::batches).sum(),
        tokens,
        tokens,
        all.stream().mapToLong(Measurement::counted).sum(),
        terms);
  }

  private void unload() {
    if (loaded != null) {
      nodes.unload(loaded);
      loaded = null;
    }
  }

  /**
   * Runs a validation that uses this scorer on a thread of its own, since it may wait for long.
   * Afterwards the node frees the parameters, and workers that have failed get another try.
   */
  void runValidation(Runnable validation) {
    Runnable whole =
        () -> {
          synchronized (this) { // The next one may be started as soon as this has its result.
            try {
              validation.run();
            } finally {
              unload();
              failed.clear();
              parameters = null;
            }
          }
        };
    Thread.ofPlatform().daemon().name("estafette-validation").start(whole);
  }

  /** There is nothing to free, since the nodes end with the run. */
  @Override
  public void close() {}
}
