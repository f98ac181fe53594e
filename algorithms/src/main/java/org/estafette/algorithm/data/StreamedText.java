package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.notice.Texts;

/**
 * Text that is read block by block while it is trained on. Its one shard interleaves the windows of
 * its sources. Each validation batch comes from one source, so that each has a loss of its own.
 *
 * <p>Filling a batch may have to wait for a block.
 */
public final class StreamedText implements CountedEpochs, TracedData, Dataset {
  private final CorpusBlocks corpus;
  private final Tokenizer tokenizer;
  private final TracedData trace;
  private final int length;
  private final SourceMixture mixture;

  /** The sources that have held-out text. */
  private final int[] validated;

  private final Interleaving validation;

  /**
   * @param weights of the sources; empty to go through all of them once in a pass
   * @param length the tokens of a sequence
   * @param start for these sources, in their order
   * @throws IllegalArgumentException if there is too little text
   */
  public StreamedText(
      CorpusBlocks corpus,
      Tokenizer tokenizer,
      TracedData trace,
      List<Double> weights,
      int length,
      long seed,
      StreamPosition start) {
    this.corpus = corpus;
    this.tokenizer = tokenizer;
    this.trace = trace;
    this.length = length;
    int count = corpus.sources().size();
    this.mixture = new SourceMixture(corpus, weights, length, seed, start);
    this.validated =
        IntStream.range(0, count).filter(i -> corpus.sources().get(i).heldOut() > 1).toArray();
    WindowDataset.requireValidation(
        corpus.sources().stream().mapToLong(CorpusBlocks.Source::heldOut).max().orElse(0));
    this.validation =
        new Interleaving(Arrays.stream(validated).mapToLong(mixture::weight).toArray());
  }

  public SourceMixture mixture() {
    return mixture;
  }

  public CorpusBlocks corpus() {
    return corpus;
  }

  /** Whether the size of every block is known, so that a pass takes each token once. */
  public boolean isCounted() {
    return corpus.sources().stream().allMatch(CorpusBlocks.Source::counted);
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
      mixture.copy(step * into.size() + row, into, row);
    }
  }

  @Override
  public long stepsOfEpochs(int shard, double epochs, int batchSize) {
    return CountedEpochs.roundUp(epochs * mixture.passWindows() / batchSize);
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
      mixture.windows(validated[which]).copyHeldOut(before * into.size() + row, into, row);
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
        Arrays.stream(validated).mapToLong(i -> mixture.windows(i).heldOutCount()).sum()
            / batchSize);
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
      bytes += mixture.share(i) * source.heldOutBytes() / source.heldOut();
    }
    return bytes / Arrays.stream(validated).mapToDouble(mixture::share).sum();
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
    return Texts.format(
        "%s%,d training tokens, streamed in blocks, and %,d validation tokens (%s)",
        isCounted() ? "" : "about ",
        shardTokens(0),
        corpus.sources().stream().mapToLong(CorpusBlocks.Source::heldOut).sum(),
        tokenizer);
  }
}
