package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionReader;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * {@code model.kind = "pretrained"}: a model whose architecture comes from a config.json and whose
 * initial weights come from {@code model.init}.
 */
@AutoService(ModelProvider.class)
public final class PretrainedProvider implements ModelProvider {
  /** Its name in the configuration. */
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
    return form(request::get, request.dataset().tokenizer())
        .create(request.device(), request.limits());
  }

  /**
   * The architecture that the options describe.
   *
   * @throws IllegalArgumentException if they describe none, or one that lacks tokens of the
   *     tokenizer
   */
  public static ModelArchitecture form(OptionReader options, Tokenizer tokenizer) {
    ModelArchitecture form = form(options);
    int tokens = tokenizer.vocabulary();
    int vocabulary = form.vocabulary();
    // Gemma 3's tokenizer ends with a special token for images, which its text models lack.
    if (IntStream.range(vocabulary, tokens).anyMatch(t -> !tokenizer.decode(t).isEmpty())) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the data's tokenizer has %,d tokens, but the model's vocabulary has %,d (expected"
                  + " the model's own tokenizer: data.tokenizer)",
              tokens,
              vocabulary));
    }
    return form;
  }

  private static ModelArchitecture form(OptionReader options) {
    String config = options.get(CONFIG);
    if (config.isEmpty()) {
      throw new IllegalArgumentException(
          "pretrained.config is empty (expected `estafette train --model DIR`, which sets it)");
    }
    return ModelArchitecture.parse(config);
  }

  @Override
  public Map<String, Object> transformersConfig(Request request) {
    return form(request::get).content();
  }
}
