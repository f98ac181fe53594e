package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.ledger.Samples;

/** Translates between samples and the {@link OpenSteps} in which a checkpoint stores them. */
public final class OpenSamples {
  private OpenSamples() {}

  static OpenSteps of(Samples samples, int batch, int slot) {
    return new OpenSteps(
        samples.step(batch),
        samples.steps(),
        slot,
        samples.ofStep() == batch ? 0 : samples.count());
  }

  public static List<OpenSteps> of(List<Range> ranges, int batch) {
    return ranges.stream().map(range -> of(range, batch)).toList();
  }

  private static OpenSteps of(Range range, int batch) {
    return new OpenSteps(
        StepNumbers.beginningAt(range.from(), batch),
        Math.toIntExact(Math.ceilDiv(range.count(), batch)),
        OpenSteps.NOBODY,
        range.count() % batch == 0 ? 0 : range.count());
  }

  public static List<Range> ranges(List<OpenSteps> open, int batch) {
    return open.stream().map(steps -> range(steps, batch)).toList();
  }

  static Range range(OpenSteps open, int batch) {
    long first = StepNumbers.firstSample(open.start(), batch);
    return new Range(
        first, first + (open.samples() > 0 ? open.samples() : (long) open.steps() * batch));
  }

  public static long count(List<OpenSteps> open, int batch) {
    return open.stream().mapToLong(steps -> range(steps, batch).count()).sum();
  }
}
