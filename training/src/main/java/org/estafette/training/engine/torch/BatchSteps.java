package org.estafette.training.engine.torch;

import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.algorithm.train.StepSource;

/** Steps on the run's batches. The engine is sent only the samples that a step takes. */
final class BatchSteps implements StepSource<StepInput> {
  private final BatchSource batches;
  private final Dataset data;
  private final int batchSize;
  private final TorchObjective objective;

  private Batch.Tokens batch;
  private int count;

  /** {@code batchSize} is the number of samples of a whole step. */
  BatchSteps(BatchSource batches, Dataset data, int batchSize, TorchObjective objective) {
    this.batches = batches;
    this.data = data;
    this.batchSize = batchSize;
    this.objective = objective;
    this.batch = (Batch.Tokens) data.newBatch(batchSize);
    this.count = batchSize;
  }

  @Override
  public Step<StepInput> next(StepSamples samples) {
    if (count != samples.count()) {
      count = samples.count();
      batch = (Batch.Tokens) data.newBatch(count);
    }
    batches.fill(batch, samples.shard(), StepNumbers.beginningAt(samples.first(), batchSize));
    return new Step<>(
        new StepInput.Examples(batch), batch.unpadded(), objective.terms(batch), Map.of());
  }
}
