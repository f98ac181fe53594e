package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import org.estafette.device.DeviceVector;

/** The sampler of the built-in engine. */
public final class Generator implements TextGenerator, Sampler, SlidingWindow.Streamer {
  /** A model whose generator writes in batches where it can. */
  public interface Batching {
    /** See {@link Generator#cacheElements}. */
    long cacheElements(int draws, int tokens);
  }

  /**
   * The most elements of device memory that the keys and values of a batch take, unless one text
   * needs more.
   */
  public static final long BATCH_ELEMENTS = 1 << 27;

  private final LanguageModel model;
  private final DeviceVector parameters;
  private final TokenChoice choice;

  /**
   * @param parameters on the model's device
   */
  public Generator(LanguageModel model, DeviceVector parameters) {
    this.model = model;
    this.parameters = parameters;
    this.choice = new TokenChoice(model.vocabulary());
  }

  /**
   * The most elements of device memory that {@link #sample} and {@link #complete} take during a
   * call. They keep none between calls.
   *
   * @param draws the most in one call
   * @param tokens the most of a prompt and its answer together
   * @return 0 if the model writes no text itself
   */
  public static long cacheElements(Model model, int draws, int tokens) {
    return switch (model) {
      case Batching batching -> batching.cacheElements(draws, tokens);
      case LanguageModel language -> language.cacheElements();
      default -> 0;
    };
  }

  /** Each new token goes to {@code out} as soon as it is chosen. */
  @Override
  public int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    return new SlidingWindow(model.context(), this)
        .generate(prompt, maxTokens, sampling, stops, out);
  }

  @Override
  public void stream(Draw draw, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    write(List.of(new Draft(draw, stops, d -> out.accept(d.text()[d.length() - 1]))), sampling);
  }

  @Override
  public List<int[]> complete(List<Prompt> prompts, Set<Integer> stops) {
    return likeliest(prompts, stops);
  }

  /** At a temperature of 0 it takes the likeliest tokens, each with a log-probability of 0. */
  @Override
  public void sample(List<Draw> draws, double temperature, Set<Integer> stops, Listener listener) {

    List<Draft> drafts = new ArrayList<>();
    for (Draw draw : draws) {
      int index = drafts.size();
      drafts.add(
          new Draft(
              draw,
              stops,
              draft -> {
                if (draft.isFinished()) {
                  listener.finished(index, draft.completion());
                }
              }));
    }
    write(drafts, new Sampling(temperature, 0, 0));
  }

  private void write(List<Draft> drafts, Sampling sampling) {
    if (model instanceof Decoder decoder) {
      List<Draft> steady = drafts.stream().filter(d -> d.reach() <= decoder.steadyText()).toList();
      BatchSampler.write(decoder, parameters, steady, choice, sampling);
    }
    for (Draft draft : drafts) {
      if (!draft.isFinished()) {
        writeAlone(draft, sampling);
      }
    }
  }

  /** With LongRoPE, all keys change when a text passes a certain length, so none can be shared. */
  private void writeAlone(Draft draft, Sampling sampling) {
    float[] logits = new float[model.vocabulary()];
    try (KeyValueCache cache = model.newCache()) {
      while (!draft.isFinished()) {
        if (cache.isOutgrown()) {
          cache.clear();
        }
        int known = cache.tokens();
        model.logits(draft.text(), known, draft.length() - known, parameters, cache, logits);
        choice.weigh(logits, sampling);
        draft.append(choice);
      }
    }
  }
}
