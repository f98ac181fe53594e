package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;

/** Data that the user's own processes read; only the number of shards is known. */
record ProcessData(int shards, int sequenceLength) implements Dataset {

  /** Equal shards. */
  @Override
  public long shardTokens(int shard) {
    return 1;
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Tokens.of(size, sequenceLength);
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    throw new IllegalStateException("only your training processes can read this run's data");
  }

  @Override
  public void fillValidation(Batch batch, long step) {
    fill(batch, 0, step);
  }

  @Override
  public long validationBatches(int batchSize) {
    return 1;
  }

  @Override
  public String toString() {
    return "read by the processes that train";
  }

  @AutoService(DatasetProvider.class)
  public static final class Provider implements DatasetProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("process", "Read by the processes that train the model.");
    }

    @Override
    public Dataset open(DatasetRequest request) {
      return new ProcessData(request.shards(), request.sequenceLength());
    }
  }
}
