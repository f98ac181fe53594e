package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * Text that is read block by block while it is trained on. Its one shard interleaves the windows of
 * its sources. Each validation batch comes from one source, so that each has a loss of its own.
 *
 * <p>Filling a batch may have to wait for a block.
 */
public final class StreamedText implements CountedEpochs, TracedData, Dataset {
  /** Weights count to this precision. */
  private static final double WEIGHT_UNITS = 1 << 20;

  private final CorpusBlocks corpus;
  private final Tokenizer tokenizer;
  private final TracedData trace;
  private final int length;
  private final BlockWindows[] windows;
  private final long[] shares;
  private final Interleaving training;

  /** The sources that have held-out text. */
  private final int[] validated;

  private final Interleaving validation;

  /**
   * @param weights of the sources; empty to go through all of them once in a pass
   * @param length the tokens of a sequence
   * @throws IllegalArgumentException if there is too little text
   */
  public StreamedText(
      CorpusBlocks corpus,
      Tokenizer tokenizer,
      TracedData trace,
      List<Double> weights,
      int length,
      long seed) {
    this.corpus = corpus;
    this.tokenizer = tokenizer;
    this.trace = trace;
    this.length = length;
    int count = corpus.sources().size();
    this.windows =
        IntStream.range(0, count)
            .mapToObj(i -> new BlockWindows(corpus, i, length, seed))
            .toArray(BlockWindows[]::new);
    double sum = weights.stream().mapToDouble(weight -> weight).sum();
    this.shares =
        IntStream.range(0, count)
            .mapToLong(i ->
                weights.isEmpty()
                    ? windows[i].count()
                    : Math.max(1, Math.round(WEIGHT_UNITS * weights.get(i) / sum)))
            .toArray();
    this.training = new Interleaving(shares);
    this.validated =
        IntStream.range(0, count).filter(i -> corpus.sources().get(i).heldOut() > 1).toArray();
    WindowDataset.requireValidation(
        corpus.sources().stream().mapToLong(CorpusBlocks.Source::heldOut).max().orElse(0));
    this.validation =
        new Interleaving(Arrays.stream(validated).mapToLong(i -> shares[i]).toArray());
  }

  /** Where its tokens come from. */
  public CorpusBlocks corpus() {
    return corpus;
  }

  /** Whether the size of every block is known, so that a pass takes each token once. */
  public boolean isCounted() {
    return corpus.sources().stream().allMatch(CorpusBlocks.Source::counted);
  }

  /** The tokens of a pass. Unless they are counted, a pass leaves some of the corpus out. */
  public long passTokens() {
    return passWindows() * length;
  }

  private long passWindows() {
    return Arrays.stream(windows).mapToLong(BlockWindows::count).sum();
  }

  /** For each source, the share of the training windows that it gives. */
  public double share(int source) {
    return (double) shares[source] / Arrays.stream(shares).sum();
  }

  @Override
  public int shards() {
    return 1;
  }

  @Override
  public long shardTokens(int shard) {
    return corpus.sources().stream().flatMapToLong(source -> Arrays.stream(source.tokens())).sum();
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Tokens.of(size, length);
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    Batch.Tokens into = WindowDataset.tokensOf(batch, length);
    for (int row = 0; row < into.size(); row++) {
      long sample = step * into.size() + row;
      int source = training.sequenceOf(sample);
      windows[source].copy(training.countBefore(sample, source), into, row);
    }
  }

  @Override
  public long stepsOfEpochs(int shard, double epochs, int batchSize) {
    return CountedEpochs.roundUp(epochs * passWindows() / batchSize);
  }

  @Override
  public long stepsOfTokens(int shard, long tokens, int batchSize) {
    return Math.ceilDiv(tokens, tokens(shard, 1, batchSize));
  }

  @Override
  public long tokens(int shard, long steps, int batchSize) {
    return steps * batchSize * length;
  }

  /** The first batches come from one source each, and the others follow the weights. */
  private int validatedAt(long step) {
    return step < validated.length ? (int) step : validation.sequenceOf(step - validated.length);
  }

  @Override
  public void fillValidation(Batch batch, long step) {
    Batch.Tokens into = WindowDataset.tokensOf(batch, length);
    int which = validatedAt(step);
    long before =
        step < validated.length ? 0 : 1 + validation.countBefore(step - validated.length, which);
    for (int row = 0; row < into.size(); row++) {
      windows[validated[which]].copyHeldOut(before * into.size() + row, into, row);
    }
  }

  /** The name of the source from which a validation batch comes; empty if all come from one. */
  public Optional<String> sourceOfValidation(long step) {
    return validated.length == 1
        ? Optional.empty()
        : Optional.of(corpus.sources().get(validated[validatedAt(step)]).name());
  }

  @Override
  public long validationBatches(int batchSize) {
    return Math.max(
        validated.length,
        Arrays.stream(validated).mapToLong(i -> windows[i].heldOutCount()).sum() / batchSize);
  }

  @Override
  public Tokenizer tokenizer() {
    return tokenizer;
  }

  @Override
  public double bytesPerToken() {
    double bytes = 0;
    for (int i : validated) {
      CorpusBlocks.Source source = corpus.sources().get(i);
      bytes += share(i) * source.heldOutBytes() / source.heldOut();
    }
    return bytes / Arrays.stream(validated).mapToDouble(this::share).sum();
  }

  @Override
  public List<CorpusPiece> pieces() {
    return trace.pieces();
  }

  @Override
  public String contentDigest() {
    return trace.contentDigest();
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s%,d training tokens, streamed in blocks, and %,d validation tokens (%s)",
        isCounted() ? "" : "about ",
        shardTokens(0),
        corpus.sources().stream().mapToLong(CorpusBlocks.Source::heldOut).sum(),
        tokenizer);
  }
}
