package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DataTransformProvider;

/** A data transform that adds noise to the features, in the direction that raises the loss more. */
@AutoService(DataTransformProvider.class)
public final class HarderNoise implements DataTransformProvider {
  private static final Option<Double> SCALE =
      Option.number("noise-scale", 0.1, Range.above(0), "Standard deviation of the noise.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("harder-noise", "Noise that raises the loss.", SCALE);
  }

  @Override
  public DataTransform create(Dataset data, OptionValues options) {
    if (!(data.newBatch(1) instanceof Batch.Rows)) {
      throw new IllegalArgumentException("harder-noise with text (expected rows of features)");
    }
    double scale = options.get(SCALE);
    return (batch, key, model, parameters) -> {
      add(batch, key, scale);
      double forwards = model.loss(batch, parameters);
      add(batch, key, -2 * scale);
      if (model.loss(batch, parameters) < forwards) {
        add(batch, key, 2 * scale);
      }
    };
  }

  private static void add(Batch batch, long key, double scale) {
    float[] features = ((Batch.Rows) batch).features();
    for (int i = 0; i < features.length; i++) {
      features[i] += (float) (scale * CounterRandom.gaussian(key, i));
    }
  }
}
