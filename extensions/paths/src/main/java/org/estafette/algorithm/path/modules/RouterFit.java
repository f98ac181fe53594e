package org.estafette.algorithm.path.modules;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Routing;
import org.estafette.algorithm.path.Features;
import org.estafette.algorithm.path.Router;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.notice.Require;

/**
 * Fits a {@link Router} by k-means on a sample of the training documents. A path that would get
 * less than half of an equal share gets a bias, with which it takes the nearest documents from
 * others.
 *
 * <p>The sample has up to 4,096 documents.
 */
public final class RouterFit {
  private static final int SAMPLE = 4096;
  private static final int STARTS = 4;
  private static final int ITERATIONS = 25;

  /**
   * The tokens of a passage: so many that a prefix is a small part of it, and that few windows span
   * two passages.
   */
  private static final int PASSAGE = 1024;

  private static final int WINDOWS_PER_PASSAGE = 4;

  /** A small text is cut into shorter passages, so that each path gets about this many. */
  private static final int PASSAGES_PER_PATH = 16;

  private final int paths;
  private final int[][] documents;
  private final long[] lengths;

  private RouterFit(int paths, int[][] documents, long[] lengths) {
    this.paths = paths;
    this.documents = documents;
    this.lengths = lengths;
  }

  /** The usual prefix: 32 tokens, or as many bytes as stand for about as much text. */
  public static int prefix(Dataset data) {
    return data.tokenizer() instanceof ByteTokenizer ? 128 : 32;
  }

  /**
   * The router for this data.
   *
   * @param data with one shard, which consists of documents
   * @param context tokens of a sequence
   * @throws IllegalArgumentException if there are fewer documents than paths
   */
  public static Router fit(Dataset data, int paths, int prefix, int context, long seed) {
    long usual = Math.max(PASSAGE, (long) WINDOWS_PER_PASSAGE * context);
    int passage = (int) Math.clamp(data.shardTokens(0) / paths / PASSAGES_PER_PATH, 2, usual);
    List<Routing.Beginning> sample = Routing.sample(data, passage, SAMPLE);
    Require.argument(
        sample.size() >= paths,
        "training documents=%s (expected at least one for each of %s paths): use more data or fewer"
            + " paths",
        sample.size(),
        paths);
    List<int[]> beginnings = sample.stream().map(Routing.Beginning::tokens).toList();
    Features features =
        new Features(
            Features.opening(beginnings), prefix, data.tokenizer() instanceof ByteTokenizer);
    RouterFit fit =
        new RouterFit(
            paths,
            beginnings.stream().map(features::of).toArray(int[][]::new),
            sample.stream().mapToLong(Routing.Beginning::length).toArray());
    Clusters best =
        IntStream.range(0, STARTS)
            .mapToObj(start -> fit.cluster(CounterRandom.key(seed, start)))
            .max(Comparator.comparingDouble(Clusters::score))
            .orElseThrow();
    return new Router(features, passage, best.centroids, best.biases);
  }

  private Clusters cluster(long key) {
    int[] pathOf = new int[documents.length];
    Arrays.setAll(pathOf, i -> i < paths ? i : (int) CounterRandom.below(key, i, paths));
    for (int iteration = 1; ; iteration++) {
      Clusters clusters = new Clusters(pathOf);
      if (iteration == ITERATIONS || Arrays.equals(pathOf, clusters.pathOf)) {
        return clusters;
      }
      pathOf = clusters.pathOf;
    }
  }

  /** One step of k-means: the centroids of an assignment, and the assignment that they give. */
  private final class Clusters {
    final byte[][] centroids = new byte[paths][Features.COUNT];
    final float[] biases = new float[paths];
    final int[] pathOf = new int[documents.length];
    private final double[] halfSquares = new double[paths];
    private final double[][] likeness = new double[documents.length][paths];

    Clusters(int[] before) {
      average(before);
      for (int i = 0; i < documents.length; i++) {
        for (int path = 0; path < paths; path++) {
          likeness[i][path] = Router.likeness(documents[i], centroids[path]);
          pathOf[i] = score(i, path) > score(i, pathOf[i]) ? path : pathOf[i];
        }
      }
      // Filling one path may drain another.
      for (int pass = 0; pass < 2 * paths && fillSmallest(); pass++) {}
    }

    private void average(int[] before) {
      double[][] sums = new double[paths][Features.COUNT];
      int[] counts = new int[paths];
      for (int i = 0; i < documents.length; i++) {
        counts[before[i]]++;
        double entry = 1 / Math.sqrt(documents[i].length);
        for (int feature : documents[i]) {
          sums[before[i]][feature] += entry;
        }
      }
      for (int path = 0; path < paths; path++) {
        for (int feature = 0; feature < Features.COUNT; feature++) {
          double mean = sums[path][feature] / Math.max(1, counts[path]);
          long root = Math.round(Math.sqrt(mean) * Router.UNIT);
          centroids[path][feature] = (byte) root;
          double stored = (double) (root * root) / (Router.UNIT * Router.UNIT);
          halfSquares[path] += stored * stored / 2;
        }
        // |x − c|² is smallest where x·c − |c|²/2 is largest.
        biases[path] = (float) -halfSquares[path];
      }
    }

    private double score(int document, int path) {
      return likeness[document][path] + biases[path];
    }

    /** The higher, the nearer the documents are to their centroids. */
    double score() {
      return IntStream.range(0, pathOf.length)
          .mapToDouble(i -> likeness[i][pathOf[i]] - halfSquares[pathOf[i]])
          .sum();
    }

    /** Raises the bias of the smallest path if it is too small; returns whether it was. */
    private boolean fillSmallest() {
      long[] sizes = new long[paths];
      for (int i = 0; i < pathOf.length; i++) {
        sizes[pathOf[i]] += lengths[i];
      }
      int path =
          IntStream.range(0, paths)
              .boxed()
              .min(Comparator.comparingLong(p -> sizes[p]))
              .orElseThrow();
      double equal = (double) Arrays.stream(sizes).sum() / paths;
      if (sizes[path] >= equal / 2) {
        return false;
      }
      double[] gaps = new double[pathOf.length];
      Arrays.setAll(gaps, i -> score(i, pathOf[i]) - score(i, path));
      List<Integer> others =
          IntStream.range(0, pathOf.length)
              .filter(i -> pathOf[i] != path)
              .boxed()
              .sorted(Comparator.comparingDouble(i -> gaps[i]))
              .toList();
      // Somewhat more than the least, so that it stays above when other paths are filled.
      int taken = 0;
      while (sizes[path] < 0.6 * equal) {
        sizes[path] += lengths[others.get(taken++)];
      }
      biases[path] = Math.nextUp((float) (biases[path] + gaps[others.get(taken - 1)]));
      for (int i : others) {
        pathOf[i] = score(i, path) > score(i, pathOf[i]) ? path : pathOf[i];
      }
      return true;
    }
  }
}
