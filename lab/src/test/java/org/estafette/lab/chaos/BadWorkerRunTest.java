package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One worker that computes garbage spoils no run unnoticed. */
class BadWorkerRunTest {
  @Test
  void everyRunShouldEndUnharmedOrNameItsBadWorker() {
    List<BadWorkerRun.Result> results =
        LongStream.range(0, 3L * BadWorkerCase.cells()).mapToObj(BadWorkerRun::of).toList();
    assertThat(results).allMatch(BadWorkerRun.Result::good);
    assertThat(results)
        .as("with AdamW, a worker that is far off never gets in")
        .filteredOn(r -> r.run().adam() && r.run().factor() >= 1e9)
        .allMatch(r -> r.ending() == BadWorkerRun.Ending.UNHARMED);
    assertThat(results)
        .as("the attacks can do harm")
        .anyMatch(r -> r.ending() == BadWorkerRun.Ending.DOUBTED);
  }
}
