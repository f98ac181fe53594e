package org.estafette.algorithm.loss;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;

/** {@code loss.kind = "cross-entropy"}: the loss that models compute themselves. */
@AutoService(LossProvider.class)
public final class CrossEntropy implements LossProvider {
  public static final String NAME = "cross-entropy";

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(NAME, "The model's own loss on the next token, or on the label.");
  }

  @Override
  public Loss create(Request request) {
    return (model, device) -> model;
  }
}
