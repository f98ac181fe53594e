package org.estafette.lab.experiment.model;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.notice.Texts;

/** The results of one measurement that was repeated with several seeds. */
record OverSeeds<T>(List<T> results) {
  /** Measures with five seeds, or with three in the quick form. */
  static <T> OverSeeds<T> measure(Effort effort, LongFunction<T> measurement) {
    int seeds = effort.quick() ? 3 : 5;
    long first = effort.seed() * seeds;
    return new OverSeeds<>(LongStream.range(first, first + seeds).mapToObj(measurement).toList());
  }

  double mean(ToDoubleFunction<T> figure) {
    return results.stream().mapToDouble(figure).average().orElseThrow();
  }

  /** The mean and the standard deviation, such as "0.912 ± 0.004". */
  String text(ToDoubleFunction<T> figure) {
    double[] values = results.stream().mapToDouble(figure).toArray();
    double mean = mean(figure);
    double squares = Arrays.stream(values).map(v -> (v - mean) * (v - mean)).sum();
    return Texts.format("%.3f ± %.3f", mean, Math.sqrt(squares / (values.length - 1)));
  }
}
