package org.estafette.training.run;

import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;

/** A tiny GPT that cannot be created on threads whose name begins with the option {@code name}. */
public final class FailingModel implements ModelProvider {
  @Override
  public Model create(Request request) {
    String name = request.options().get("name");
    if (name != null && Thread.currentThread().getName().startsWith(name)) {
      throw new IllegalStateException("no model for " + Thread.currentThread().getName());
    }
    return new Gpt(
        request.device(), new GptConfig(GptConfig.BYTES, 16, 1, 2, 16, true), request.batch());
  }
}
