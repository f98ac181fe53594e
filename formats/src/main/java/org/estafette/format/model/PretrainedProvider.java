package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionReader;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.notice.Require;

/**
 * {@code model.kind = "pretrained"}: a model whose architecture comes from a config.json and whose
 * initial weights come from {@code model.init}.
 */
@AutoService(ModelProvider.class)
public final class PretrainedProvider implements ModelProvider {
  public static final String KIND = "pretrained";

  private static final Option<String> CONFIG =
      Option.text(
          "pretrained.config", "", "The model's config.json; `train` copies it from model.init.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(KIND, "A Hugging Face model folder (docs/models.md).", CONFIG);
  }

  @Override
  public Model create(Request request) {
    return form(request::get).create(request.device(), request.limits());
  }

  /**
   * The architecture that the options describe.
   *
   * @throws IllegalArgumentException if they describe none
   */
  public static ModelArchitecture form(OptionReader options) {
    String config = options.get(CONFIG);
    Require.argument(
        !config.isEmpty(),
        "pretrained.config is empty (expected `estafette train --model DIR`, which sets it)");
    return ModelArchitecture.parse(config);
  }

  @Override
  public Map<String, Object> transformersConfig(Request request) {
    return form(request::get).content();
  }
}
