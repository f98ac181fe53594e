package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** Continues texts with a language model, one token after another. */
public final class Generator implements TextGenerator, Sampler {
  /** Contexts up to this length slide by one token at a time once the text outgrows them. */
  private static final int SHORT = 64;

  /** A model that reads one text, and remembers what it has read. */
  public interface Reader extends AutoCloseable {
    /** Reads the next {@code count} tokens, and writes the logits that follow them. */
    void read(int[] text, int from, int count, float[] logits);

    /** Forgets the text. */
    void clear();

    /** Whether it has to read the text anew before another token. */
    default boolean isOutgrown() {
      return false;
    }

    @Override
    void close();
  }

  /** A model whose generator writes in batches where it can. */
  public interface Batching {
    /** See {@link Generator#cacheElements}. */
    long cacheElements(int draws, int tokens);
  }

  private record CachedReader(LanguageModel model, DeviceVector parameters, KeyValueCache cache)
      implements Reader {
    @Override
    public void read(int[] text, int from, int count, float[] logits) {
      model.logits(text, from, count, parameters, cache, logits);
    }

    @Override
    public void clear() {
      cache.clear();
    }

    @Override
    public boolean isOutgrown() {
      return cache.isOutgrown();
    }

    @Override
    public void close() {
      cache.close();
    }
  }

  /**
   * The most elements of device memory that the keys and values of a batch take, unless one text
   * needs more.
   */
  public static final long BATCH_ELEMENTS = 1 << 27;

  private final int context;
  private final Supplier<Reader> readers;
  private final float[] logits;
  private final TokenChoice choice;

  /** Null unless the model is a built-in decoder, which writes in batches. */
  private @Nullable Batches batches;

  private record Batches(Decoder model, DeviceVector parameters) {}

  /**
   * @param parameters on the model's device
   */
  public Generator(LanguageModel model, DeviceVector parameters) {
    this(
        model.vocabulary(),
        model.context(),
        () -> new CachedReader(model, parameters, model.newCache()));
    this.batches = model instanceof Decoder decoder ? new Batches(decoder, parameters) : null;
  }

  /**
   * @param context the most tokens that the model reads at once
   * @param readers gives a new one for each text
   */
  public Generator(int vocabulary, int context, Supplier<Reader> readers) {
    this.context = context;
    this.readers = readers;
    this.logits = new float[vocabulary];
    this.choice = new TokenChoice(vocabulary);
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

  /**
   * Continues a text; see {@link #generate(int[], int, Sampling, Set, IntConsumer)}.
   *
   * @return the new tokens
   */
  public int[] generate(int[] prompt, int count, Sampling sampling, IntConsumer out) {
    return generate(prompt, count, sampling, Set.of(), out);
  }

  /** Each new token goes to {@code out} as soon as it is chosen. */
  @Override
  public int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    if (prompt.length == 0) {
      throw new IllegalArgumentException("prompt is empty (expected at least one token)");
    }
    InitialValues random = new InitialValues(sampling.seed(), 0);
    int[] text = Arrays.copyOf(prompt, prompt.length + maxTokens);
    int end = prompt.length;
    try (Reader reader = readers.get()) {
      int known = 0;
      while (end < text.length) {
        known = read(text, end, reader, known);
        choice.weigh(logits, sampling);
        int token = choice.token(random.nextDouble());
        if (stops.contains(token)) {
          break;
        }
        text[end++] = token;
        out.accept(token);
      }
    }
    return Arrays.copyOfRange(text, prompt.length, end);
  }

  @Override
  public List<int[]> complete(List<Prompt> prompts, Set<Integer> stops) {
    return likeliest(prompts, stops);
  }

  /** At a temperature of 0 it takes the likeliest tokens, each with a log-probability of 0. */
  @Override
  public void sample(List<Draw> draws, double temperature, Set<Integer> stops, Listener listener) {
    Sampling sampling = new Sampling(temperature, 0, 0);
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
    Batches in = batches;
    if (in != null) {
      List<Draft> steady =
          drafts.stream().filter(d -> d.reach() <= in.model().steadyText()).toList();
      BatchSampler.write(in.model(), in.parameters(), steady, choice, sampling);
    }
    for (Draft draft : drafts) {
      if (!draft.isFinished()) {
        writeAlone(draft, sampling);
      }
    }
  }

  private void writeAlone(Draft draft, Sampling sampling) {
    try (Reader reader = readers.get()) {
      int known = 0;
      while (!draft.isFinished()) {
        known = read(draft.text(), draft.length(), reader, known);
        choice.weigh(logits, sampling);
        draft.append(choice);
      }
    }
  }

  Reader newReader() {
    return readers.get();
  }

  /**
   * Computes the logits after the first {@code end} tokens.
   *
   * @param known tokens that the reader remembers
   * @return how many it remembers afterwards
   */
  private int read(int[] text, int end, Reader reader, int known) {
    if (known > 0 && known < context && !reader.isOutgrown()) {
      reader.read(text, end - 1, 1, logits);
      return known + 1;
    }
    // Longer contexts drop about an eighth at a time.
    int dropped = known < context ? 0 : Math.max(1, (context - SHORT) / 8) - 1;
    int seen = Math.min(end, context - dropped);
    reader.clear();
    reader.read(text, end - seen, seen, logits);
    return seen;
  }
}
