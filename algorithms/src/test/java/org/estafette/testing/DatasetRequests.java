package org.estafette.testing;

import java.util.Map;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.method.OptionValues;

/** Requests for datasets that are opened without a run. */
public final class DatasetRequests {
  private DatasetRequests() {}

  /** For a dataset that declares no options and partitions the data in its own way. */
  public static DatasetRequest of(
      Map<String, String> options, int shards, int sequenceLength, long seed) {
    return new DatasetRequest(
        options,
        shards,
        sequenceLength,
        seed,
        new Partition.Iid(),
        OptionValues.none(),
        ReadProgress.NONE,
        notice -> {},
        false,
        "runs",
        Batching.DEFAULT);
  }
}
