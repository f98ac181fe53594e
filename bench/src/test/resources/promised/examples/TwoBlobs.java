package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/** A dataset: two Gaussian blobs. */
@AutoService(DatasetProvider.class)
public final class TwoBlobs implements DatasetProvider {
  private static final Option<Double> RADIUS =
      Option.number("blobs.radius", 4.0, Range.above(0), "Norm of each centre.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("blobs", "Two Gaussian blobs.", RADIUS);
  }

  @Override
  public Dataset open(DatasetRequest request) {
    long seed = request.seed();
    return new MixtureTask(
            4, 2, 1, request.get(RADIUS), 0.5, 400, 100, MixtureTask.Validation.HELD_OUT, seed)
        .dataset(request.shards(), request.partition(), seed);
  }
}
