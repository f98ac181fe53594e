package org.example;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;

/** A model: one linear layer. */
@AutoService(ModelProvider.class)
public final class LinearModel implements ModelProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("linear", "One linear layer.");
  }

  @Override
  public Model create(Request request) {
    MlpConfig layers =
        new MlpConfig(
            List.of(request.width(), 2), MlpConfig.Activation.RELU, MlpConfig.Initialization.HE);
    return new Mlp(request.device(), layers, request.batch());
  }
}
