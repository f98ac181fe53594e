package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.model.KeyValueCache.Part;
import org.estafette.algorithm.model.TextGenerator.Prompt;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.DeviceVector;

/**
 * Continues many texts at once, each with its likeliest tokens. A pass reads the weights once for
 * the newest token of every open text and for the prompts that begin in it, so a text that ends
 * makes room for the next at once. A prompt copies the keys and values of the beginning that it has
 * in common with the prompt before.
 */
final class GreedyBatch {
  /** With more rows, a product would hardly get faster. */
  private static final int MOST_TEXTS = 64;

  /** After a shared beginning, attention goes token by token, which must not eat the saving. */
  private static final int MOST_OWN_PER_SHARED = 8;

  private final DecoderPasses passes;
  private final KeyValueCache cache;
  private final List<Prompt> prompts;
  private final Set<Integer> stops;
  private final int[][] answers;
  private final float[] logits;

  /** The tokens of the next pass, their positions, and the last row of each part. */
  private final int[] tokens;

  private final int[] positions;
  private final int[] lastRows;
  private final List<Part> parts = new ArrayList<>();
  private int rows;

  /** For each place in the cache the number of its prompt, or −1, and its new tokens so far. */
  private final int[] owners;

  private final int[] written;
  private int begun;

  /** The place of the prompt that began last. Its keys and values stay until another begins. */
  private int latest;

  private GreedyBatch(
      Decoder model,
      DecoderPasses passes,
      KeyValueCache cache,
      List<Prompt> prompts,
      Set<Integer> stops) {
    this.passes = passes;
    this.cache = cache;
    this.prompts = prompts;
    this.stops = stops;
    this.answers = new int[prompts.size()][];
    this.logits = new float[model.vocabulary()];
    this.tokens = new int[model.tokensAtOnce()];
    this.positions = new int[tokens.length];
    this.lastRows = new int[cache.texts()];
    this.owners = new int[cache.texts()];
    this.written = new int[cache.texts()];
    Arrays.fill(owners, -1);
  }

  /** See {@link TextGenerator#complete}; no prompt may reach beyond {@link Decoder#steadyText}. */
  static List<int[]> complete(
      Decoder model, DeviceVector parameters, List<Prompt> prompts, Set<Integer> stops) {
    DecoderPasses passes = model.reading(parameters);
    int longest = prompts.stream().mapToInt(Prompt::reach).max().orElse(1);
    int most = Math.min(MOST_TEXTS, passes.logitRows());
    int texts = Math.clamp(Generator.BATCH_ELEMENTS / model.cacheElements(longest), 1, most);
    try (KeyValueCache cache = cache(model, Math.clamp(prompts.size(), 1, texts), longest)) {
      return new GreedyBatch(model, passes, cache, prompts, stops).run();
    }
  }

  private static KeyValueCache cache(Decoder model, int texts, int tokens) {
    try {
      return model.newCache(texts, tokens);
    } catch (DeviceMemoryException e) {
      if (texts == 1) {
        throw e;
      }
      return cache(model, texts / 2, tokens);
    }
  }

  private List<int[]> run() {
    for (plan(); rows > 0; plan()) {
      cache.expect(parts);
      passes.forwardTexts(tokens, positions, rows, lastRows, parts.size(), cache);
      for (int i = 0; i < parts.size(); i++) {
        passes.downloadLogits(i, logits);
        append(parts.get(i).text(), TokenChoice.likeliest(logits));
      }
    }
    return List.of(answers);
  }

  private void plan() {
    parts.clear();
    rows = 0;
    for (int text = 0; text < owners.length; text++) {
      if (owners[text] >= 0) {
        int last = written[text] - 1;
        int position = prompts.get(owners[text]).tokens().length + last;
        add(new Part(text, position, 1, text), answers[owners[text]], last);
      }
    }
    for (int text = 0; text < owners.length && begun < prompts.size(); text++) {
      if (owners[text] < 0 && !begin(text)) {
        return;
      }
    }
  }

  /** Begins the next prompt at a free place, if the pass has room for it. */
  private boolean begin(int text) {
    int[] prompt = prompts.get(begun).tokens();
    int shared = begun == 0 ? 0 : shared(prompts.get(begun - 1).tokens(), prompt);
    if (prompt.length - shared > tokens.length - rows) {
      return false;
    }
    add(new Part(text, shared, prompt.length - shared, latest), prompt, shared);
    answers[begun] = new int[prompts.get(begun).most()];
    written[text] = 0;
    owners[text] = begun++;
    latest = text;
    return true;
  }

  /** The last token is always read, because its logits are needed. */
  private static int shared(int[] before, int[] prompt) {
    int differs = Arrays.mismatch(before, prompt);
    int same = Math.min(differs < 0 ? prompt.length : differs, prompt.length - 1);
    return prompt.length - same > MOST_OWN_PER_SHARED * same ? 0 : same;
  }

  private void add(Part part, int[] from, int first) {
    for (int i = 0; i < part.count(); i++, rows++) {
      tokens[rows] = from[first + i];
      positions[rows] = part.from() + i;
    }
    lastRows[parts.size()] = rows - 1;
    parts.add(part);
  }

  private void append(int text, int token) {
    int[] answer = answers[owners[text]];
    boolean stopped = stops.contains(token);
    if (!stopped) {
      answer[written[text]++] = token;
    }
    if (stopped || written[text] == answer.length) {
      answers[owners[text]] = Arrays.copyOf(answer, written[text]);
      owners[text] = -1;
    }
  }
}
