package org.estafette.algorithm.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StreamPosition.Numbering;
import org.estafette.algorithm.data.StreamPosition.Span;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Texts;

/**
 * Gives each sample of a {@link StreamedText} its window. The sources take turns by their weights,
 * and each gives the windows that a {@link StreamPosition} has left of it.
 */
public final class SourceMixture {
  /** Weights count to this precision. */
  private static final double WEIGHT_UNITS = 1 << 20;

  /**
   * The passes over a source in which no window is repeated while another is unused. Each costs all
   * workers their stretches, and further passes teach little anyway (arXiv 2305.16264).
   */
  private static final int STRICT_PASSES = 4;

  private final CorpusBlocks corpus;
  private final int length;
  private final BlockWindows[] windows;
  private final StreamPosition start;
  private final UnusedWindows[] unused;
  private final boolean weighted;
  private final long[] shares;
  private final Interleaving training;

  SourceMixture(
      CorpusBlocks corpus, List<Double> weights, int length, long seed, StreamPosition start) {
    this.corpus = corpus;
    this.length = length;
    int count = corpus.sources().size();
    this.start = start;
    this.weighted = !weights.isEmpty();
    this.windows = new BlockWindows[count];
    this.unused = new UnusedWindows[count];
    for (int i = 0; i < count; i++) {
      long key = CounterRandom.key(seed, i);
      StreamPosition.Source was = startOf(i, key);
      windows[i] = new BlockWindows(corpus, i, length, was.key(), was.numbering());
      List<Span> used =
          was.length() == length
              ? was.used()
              : windows[i].blocksOf(
                  new BlockWindows(corpus, i, was.length(), was.key(), was.numbering()),
                  was.used());
      // Another seed cannot shuffle a source anew, but it has the run go on with other text.
      long turn = key == was.key() ? 0 : key;
      unused[i] =
          new UnusedWindows(
              windows[i].count(), new UnusedWindows.Progress(was.passes(), used), turn);
    }
    double sum = weights.stream().mapToDouble(weight -> weight).sum();
    this.shares =
        IntStream.range(0, count)
            .mapToLong(i ->
                weights.isEmpty()
                    ? windows[i].count()
                    : Math.max(1, Math.round(WEIGHT_UNITS * weights.get(i) / sum)))
            .toArray();
    this.training = new Interleaving(shares);
  }

  private StreamPosition.Source startOf(int source, long key) {
    boolean counted = corpus.sources().get(source).counted();
    if (source >= start.sources().size()) {
      Numbering numbering = counted ? Numbering.COUNTED : Numbering.ESTIMATED;
      return new StreamPosition.Source("", key, length, numbering, 0, List.of());
    }
    return counted ? start.sources().get(source).counted() : start.sources().get(source);
  }

  public StreamPosition start() {
    return start;
  }

  /** The position once these samples have been trained on. */
  public StreamPosition positionAfter(List<Span> samples) {
    List<StreamPosition.Source> all = new ArrayList<>();
    for (int i = 0; i < windows.length; i++) {
      int source = i;
      UnusedWindows.Progress progress =
          unused[i].after(
              samples.stream()
                  .map(span ->
                      new Span(takenBefore(span.from(), source), takenBefore(span.to(), source)))
                  .toList());
      all.add(
          new StreamPosition.Source(
              corpus.identity(i),
              windows[i].key(),
              length,
              windows[i].numbering(),
              progress.passes(),
              progress.used()));
    }
    start.sources().stream().skip(windows.length).forEach(all::add);
    return new StreamPosition(0, all);
  }

  private long takenBefore(long sample, int source) {
    return training.countBefore(Math.max(0, sample - start.sample()), source);
  }

  /**
   * A position that a checkpoint has saved, for these sources. They are recognised by their
   * content. One that would otherwise repeat text too early is to be counted.
   *
   * @param sample with which the run goes on
   * @param end the samples of the whole run
   */
  public StreamPosition goingOnFrom(StreamPosition saved, long sample, long end) {
    List<StreamPosition.Source> others = new ArrayList<>(saved.sources());
    Map<Integer, StreamPosition.Source> found = new HashMap<>();
    // Another held-out share changes the first block, but hardly moves the others.
    for (String ignored : List.of("$", "\\..*")) {
      for (int i = 0; i < windows.length; i++) {
        String identity = corpus.identity(i).replaceFirst(ignored, "");
        for (int j = 0; j < others.size() && !found.containsKey(i); j++) {
          if (others.get(j).identity().replaceFirst(ignored, "").equals(identity)) {
            found.put(i, others.remove(j));
          }
        }
      }
    }
    List<StreamPosition.Source> all = new ArrayList<>();
    for (int i = 0; i < windows.length; i++) {
      // A source whose files have changed must not go through its text in the former order.
      long key = others.isEmpty() ? windows[i].key() : CounterRandom.key(sample, i);
      StreamPosition.Source was =
          found.getOrDefault(
              i,
              new StreamPosition.Source(
                  corpus.identity(i), key, length, windows[i].numbering(), 0, List.of()));
      double used =
          (double) was.used().stream().mapToLong(Span::count).sum() * was.length() / length;
      boolean runsOut =
          training.countBefore(Math.max(0, end - sample), i) > windows[i].count() - used;
      all.add(runsOut || corpus.sources().get(i).counted() ? was.counted() : was);
    }
    all.addAll(others);
    return new StreamPosition(sample, all);
  }

  /** Whether a run of so many samples would repeat text of a source, and leave other text out. */
  public boolean needsCount(long end) {
    return IntStream.range(0, windows.length)
        .anyMatch(
            i -> !corpus.sources().get(i).counted() && takenBefore(end, i) > unused[i].rest());
  }

  /** Equal for two mixtures if each sample stands for the same window in both. */
  public String numbering() {
    StringBuilder all = new StringBuilder(start.encode());
    for (int i = 0; i < windows.length; i++) {
      all.append(
          Texts.format(
              " %s %d %d %d %d",
              corpus.identity(i),
              length,
              windows[i].count(),
              shares[i],
              CounterRandom.key(windows[i].key(), unused[i].number(0))));
    }
    return all.toString();
  }

  /**
   * The steps at which a source has been gone through, in ascending order. If each is reached only
   * once all before it are taken, a source repeats only when it has run out. After the last, that
   * holds for the steps of {@link #stepsOfLongestPass}.
   */
  public List<Long> endsOfPasses(int batchSize) {
    if (start.sample() == 0 && (!weighted || windows.length == 1)) {
      return List.of();
    }
    TreeSet<Long> ends = new TreeSet<>();
    for (int i = 0; i < windows.length; i++) {
      for (int pass = 0; pass < STRICT_PASSES; pass++) {
        ends.add(endOfPass(i, pass, batchSize));
      }
    }
    ends.add(start.sample() / batchSize);
    return List.copyOf(ends.headSet(endOfPass(longest(), STRICT_PASSES - 1, batchSize), true));
  }

  private long endOfPass(int source, int pass, int batchSize) {
    return stepAfter(unused[source].rest() + pass * windows[source].count(), source, batchSize);
  }

  /** The first step before which so many windows of the source have been taken. */
  private long stepAfter(long taken, int source, int batchSize) {
    return Math.ceilDiv(start.sample() + training.elementsWith(taken, source), batchSize);
  }

  /**
   * The steps at which a chain of blocks begins, in the present pass of the source whose chains
   * last longest. A worker that begins elsewhere has to pass over the beginning of a chain.
   */
  public List<Long> entries(int batchSize) {
    int source =
        IntStream.range(0, windows.length)
            .boxed()
            .max(Comparator.comparingDouble(this::lengthOfChains))
            .orElseThrow();
    return Arrays.stream(windows[source].entries())
        .flatMap(number -> unused[source].takenBefore(number).stream())
        .mapToObj(taken -> stepAfter(taken, source, batchSize))
        .sorted()
        .toList();
  }

  private double lengthOfChains(int source) {
    int chains = windows[source].entries().length;
    return chains == 0 ? 0 : (double) windows[source].count() / shares[source] / chains;
  }

  /** The steps in which the source that lasts longest is gone through. */
  public long stepsOfLongestPass(int batchSize) {
    return weighted
        ? Math.ceilDiv(training.elementsWith(windows[longest()].count(), longest()), batchSize)
        : Math.ceilDiv(passWindows(), batchSize);
  }

  private int longest() {
    return IntStream.range(0, windows.length)
        .boxed()
        .max(Comparator.comparingDouble(i -> (double) windows[i].count() / shares[i]))
        .orElseThrow();
  }

  /** Copies the window of a sample into a row. */
  void copy(long ofRun, Batch.Tokens into, int row) {
    // Samples before the start are taken again only if a checkpoint has been lost.
    long sample = Math.abs(ofRun - start.sample());
    int source = training.sequenceOf(sample);
    windows[source].copy(unused[source].number(training.countBefore(sample, source)), into, row);
  }

  BlockWindows windows(int source) {
    return windows[source];
  }

  /** The windows of a pass. Unless they are counted, a pass leaves some of the corpus out. */
  long passWindows() {
    return Arrays.stream(windows).mapToLong(BlockWindows::count).sum();
  }

  long weight(int source) {
    return shares[source];
  }

  /** For each source, the share of the training windows that it gives. */
  double share(int source) {
    return (double) shares[source] / Arrays.stream(shares).sum();
  }
}
