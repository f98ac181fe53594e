package org.estafette.algorithm.data;

import java.util.List;

/**
 * The examples of a dataset, none of them longer than the context or without a counted token.
 *
 * @param training empty if the data is only measured
 * @param validation held out
 * @param paired whether they are preferences: then example 2k is a chosen answer and 2k + 1 the
 *     rejected one, each with its prompt
 * @param leftOut records of the data that gave no example, for instance because they are too long
 * @param trace where they come from
 */
public record Examples(
    List<Example> training, List<Example> validation, boolean paired, long leftOut, Trace trace) {
  /** What {@link TracedData} tells. */
  public record Trace(List<CorpusPiece> pieces, String contentDigest, String trainingDigest) {}

  public Examples {
    training = List.copyOf(training);
    validation = List.copyOf(validation);
  }
}
