package org.estafette.lab.experiment.optimizer;

import java.util.Arrays;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.memory.Float64Vector;

/**
 * Logistic regression on sparse features: each row is a bag of words, few of which are frequent.
 * Every client prefers different words.
 */
final class BagsOfWords implements ReferenceTrainer.Objective {
  static final int WORDS = 400;
  private static final int LENGTH = 12;
  private static final int ROWS = 60;
  private static final int BATCH = 10;

  private final int training;
  private final int[][][] rows;
  private final boolean[][] labels;

  /**
   * @param training clients that are trained on
   * @param others held-out clients
   */
  BagsOfWords(int training, int others, long seed) {
    this.training = training;
    int clients = training + others;
    RandomStream random = CounterRandom.stream(CounterRandom.key(seed, 1));
    double[] truth = new double[WORDS];
    Arrays.setAll(truth, _ -> random.nextGaussian());
    rows = new int[clients][ROWS][LENGTH];
    labels = new boolean[clients][ROWS];
    for (int c = 0; c < clients; c++) {
      double[] upTo = new double[WORDS];
      double sum = 0;
      for (int w = 0; w < WORDS; w++) {
        sum += Math.exp(random.nextGaussian()) / (w + 1);
        upTo[w] = sum;
      }
      for (int r = 0; r < ROWS; r++) {
        double score = 0;
        for (int i = 0; i < LENGTH; i++) {
          int found = Arrays.binarySearch(upTo, random.nextDouble() * sum);
          int word = Math.min(WORDS - 1, found < 0 ? -found - 1 : found);
          rows[c][r][i] = word;
          score += truth[word];
        }
        labels[c][r] = random.nextDouble() < 1 / (1 + Math.exp(-score));
      }
    }
  }

  @Override
  public double lossAndGradient(int client, long step, Float64Vector x, Float64Vector gradient) {
    gradient.fill(0);
    double loss = 0;
    for (int i = 0; i < BATCH; i++) {
      loss += row(client, (int) ((step * BATCH + i) % ROWS), x, gradient);
    }
    gradient.scale(1.0 / BATCH);
    return loss / BATCH;
  }

  private double row(int client, int row, Float64Vector x, Float64Vector gradient) {
    double score = 0;
    for (int word : rows[client][row]) {
      score += x.get(word);
    }
    double margin = labels[client][row] ? score : -score;
    double slope = -1 / (1 + Math.exp(margin));
    for (int word : rows[client][row]) {
      gradient.set(word, gradient.get(word) + (labels[client][row] ? slope : -slope));
    }
    return margin > 0 ? Math.log1p(Math.exp(-margin)) : -margin + Math.log1p(Math.exp(margin));
  }

  double loss(Float64Vector x) {
    Float64Vector unused = Float64Vector.zeros(x.length());
    double loss = 0;
    for (int c = training; c < rows.length; c++) {
      for (int r = 0; r < ROWS; r++) {
        loss += row(c, r, x, unused);
      }
    }
    return loss / ((rows.length - training) * ROWS);
  }
}
