package org.estafette.training.run;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;

/**
 * A tiny GPT that repeats each call of the method named by the option {@code method} for {@code
 * seconds}, so that only the GPT's own checks for cancellation can cut it short.
 */
public final class SlowModel implements ModelProvider {
  @Override
  public Model create(Request request) {
    Model gpt =
        new Gpt(
            request.device(), new GptConfig(GptConfig.BYTES, 16, 1, 2, 16, true), request.batch());
    String slow = request.options().get("method");
    double nanos = 1e9 * Double.parseDouble(request.options().get("seconds"));
    return (Model)
        Proxy.newProxyInstance(
            Model.class.getClassLoader(),
            new Class<?>[] {Model.class},
            (proxy, method, arguments) -> {
              long began = System.nanoTime();
              try {
                while (method.getName().equals(slow) && System.nanoTime() - began < nanos) {
                  method.invoke(gpt, arguments);
                  Thread.sleep(50);
                }
                return method.invoke(gpt, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
