package org.estafette.algorithm.model;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;

/**
 * The layout of a model that the user's own processes train. Only they can initialize and evaluate
 * it.
 */
public record ProcessModel(Layout layout) implements Model {
  /** Name of this kind of model, and of the data that goes with it. */
  public static final String KIND = "process";

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    throw elsewhere("its initial values come from the first process, or from model.init");
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    throw elsewhere("join with `estafette node --join HOST:PORT -- COMMAND`");
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    throw elsewhere("load the checkpoint's model.safetensors in one of them to evaluate it");
  }

  private static IllegalStateException elsewhere(String remedy) {
    return new IllegalStateException(
        "only your training processes can compute this model; " + remedy);
  }

  @Override
  public void close() {}

  @AutoService(ModelProvider.class)
  public static final class Provider implements ModelProvider {
    private static final Option<String> TENSORS =
        Option.text(
            "process.tensors",
            "",
            "Its tensors, as NAME:SHAPE; written by `train`, which asks the first process.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(KIND, "Trained by your own processes (docs/pytorch.md).", TENSORS);
    }

    @Override
    public Model create(Request request) {
      String tensors = request.get(TENSORS);
      Require.argument(
          !tensors.isEmpty(),
          "process.tensors is empty (expected a training command: estafette train --"
              + " python3 train.py)");
      return new ProcessModel(LayoutText.parse(tensors));
    }
  }
}
