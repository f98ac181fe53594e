package org.example;

import com.google.auto.service.AutoService;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.device.DeviceVector;

/** A loss that adds penalty/2·‖x‖² in training. Validation keeps the model's own. */
@AutoService(LossProvider.class)
public final class SquaredWeights implements LossProvider {
  private static final Option<Double> PENALTY =
      Option.number("penalty", 0.001, Range.above(0), "Weight of the squared parameters.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("squared-weights", "Cross-entropy plus the squared parameters.", PENALTY);
  }

  @Override
  public Loss create(Request request) {
    double penalty = request.options().get(PENALTY);
    return (model, device) ->
        new LossModel(model) {
          private double added;

          @Override
          public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector gradient) {
            double loss = model.lossAndGradient(batch, x, gradient);
            device.axpy((float) penalty, x, gradient);
            added = penalty / 2 * device.squaredNorm(x);
            return loss + added;
          }

          @Override
          public void reportFigures(ObjDoubleConsumer<String> figures) {
            super.reportFigures(figures);
            figures.accept("penalty", added);
          }

          @Override
          public double loss(Batch batch, DeviceVector x) {
            return model.loss(batch, x) + penalty / 2 * device.squaredNorm(x);
          }
        };
  }
}
