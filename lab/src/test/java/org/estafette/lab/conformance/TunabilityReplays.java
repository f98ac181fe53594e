package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.search.Tunability;

/** The expected best of k trials, and its weighted sums. */
final class TunabilityReplays {
  private TunabilityReplays() {}

  static List<Check> all(Trace trace) {
    double[] errors = Trace.numbers(trace.inputs().get("errors"));
    Tunability search = new Tunability(errors);
    JsonNode expected = trace.outputs();
    Compare compare = trace.compare();
    compare.vector(
        "wor",
        expected.get("wor"),
        IntStream.rangeClosed(1, errors.length).mapToDouble(search::expectedBest).toArray());
    compare.number("peak", expected.get("peak"), search.peak());
    compare.number("late", expected.get("late_linear"), search.late());
    compare.number("early", expected.get("early_linear"), search.early());
    return List.of(compare.done());
  }
}
