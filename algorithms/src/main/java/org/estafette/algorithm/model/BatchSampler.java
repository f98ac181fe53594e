package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.model.KeyValueCache.Part;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.DeviceVector;

/**
 * Continues many texts at once. A pass reads the weights once for the newest token of every open
 * text and for the prompts that begin in it, so an answer that ends makes room for the next at
 * once.
 *
 * <p>Draws with the same prompt are one text until they choose different tokens. After that they
 * still share the keys and values of their common beginning, as does a prompt with the one before.
 */
final class BatchSampler {
  /** With more rows, a product would hardly get faster. */
  private static final int MOST_DRAWS = 64;

  /** After a shared beginning, attention goes token by token, which must not eat the saving. */
  private static final int MOST_OWN_PER_SHARED = 8;

  /**
   * Answers that are the same so far.
   *
   * @param cells of the cache, by position
   */
  private record Text(List<Draft> drafts, int[] cells) {}

  private final DecoderPasses passes;
  private final KeyValueCache cache;
  private final CacheCells cells;
  private final List<Draft> drafts;
  private final float[] logits;

  /** The tokens of the next pass, their positions, and the last row of each part. */
  private final int[] tokens;

  private final int[] positions;
  private final int[] lastRows;
  private final List<Part> parts = new ArrayList<>();
  private final List<Text> texts = new ArrayList<>();
  private int rows;
  private int begun;

  /** The answers in progress, and the cells that they may still take. */
  private int open;

  private int promised;

  /** The cells of the next prompt's beginning, which the prompt before has left for it. */
  private int[] inherited = {};

  BatchSampler(Decoder model, DecoderPasses passes, KeyValueCache cache, List<Draft> drafts) {
    this.passes = passes;
    this.cache = cache;
    this.cells = new CacheCells(cache.size().pages());
    this.drafts = drafts;
    this.logits = new float[model.vocabulary()];
    this.tokens = new int[model.tokensAtOnce()];
    this.positions = new int[tokens.length];
    this.lastRows = new int[cache.size().texts()];
  }

  /** Finishes the drafts, none of which may reach beyond {@link Decoder#steadyText}. */
  static void write(
      Decoder model,
      DeviceVector parameters,
      List<Draft> drafts,
      TokenChoice choice,
      Sampling sampling) {
    DecoderPasses passes = model.reading(parameters);
    int longest = drafts.stream().mapToInt(Draft::reach).max().orElse(1);
    try (KeyValueCache cache = cache(model, Math.min(drafts.size(), passes.logitRows()), longest)) {
      new BatchSampler(model, passes, cache, drafts).run(choice, sampling);
    }
  }

  /** The size of the cache for so many draws, each of which reads at most so many tokens. */
  static KeyValueCache.Size cacheSize(Decoder model, int draws, int tokens) {
    int texts = Math.clamp(draws, 1, MOST_DRAWS);
    int each = Math.ceilDiv(tokens, CacheCells.PAGE);
    long affordable =
        Generator.BATCH_ELEMENTS
            / model.cacheElements(KeyValueCache.Size.ofOneText(CacheCells.PAGE));
    return new KeyValueCache.Size(
        texts, tokens, Math.clamp(affordable, each, texts * each), CacheCells.PAGE);
  }

  private static KeyValueCache cache(Decoder model, int draws, int tokens) {
    try {
      return model.newCache(cacheSize(model, draws, tokens));
    } catch (DeviceMemoryException e) {
      if (draws <= 1) {
        throw e;
      }
      return cache(model, draws / 2, tokens);
    }
  }

  void run(TokenChoice choice, Sampling sampling) {
    for (admit(); rows > 0; admit()) {
      cache.expect(parts);
      passes.forwardTexts(tokens, positions, rows, lastRows, parts.size(), cache);
      List<Text> read = List.copyOf(texts);
      texts.clear();
      parts.clear();
      rows = 0;
      for (int i = 0; i < read.size(); i++) {
        passes.downloadLogits(i, logits);
        choice.weigh(logits, sampling);
        advance(read.get(i), choice);
      }
    }
  }

  /** Gives each answer of a text its next token, and the next pass a row for each different one. */
  private void advance(Text text, TokenChoice choice) {
    int length = text.drafts().getFirst().length();
    int firstBranch = texts.size();
    for (Draft draft : text.drafts()) {
      promised -= draft.unread();
      draft.append(choice);
      if (draft.isFinished()) {
        open--;
      } else {
        promised += draft.unread();
        branch(text, firstBranch, draft).drafts().add(draft);
      }
    }
    if (texts.size() == firstBranch) {
      cells.release(text.cells(), length);
    }
  }

  /** The text that goes on with a draft's newest token. The first one takes its parent's place. */
  private Text branch(Text parent, int firstBranch, Draft draft) {
    int position = draft.length() - 1;
    for (int i = firstBranch; i < texts.size(); i++) {
      if (tokens[lastRows[i]] == draft.text()[position]) {
        return texts.get(i);
      }
    }
    int[] own = parent.cells();
    if (texts.size() > firstBranch) {
      own = own.clone();
      cells.retain(own, position);
    }
    return add(draft, own, position);
  }

  /** Begins further draws while the pass has room for them, and the cache for all their tokens. */
  private void admit() {
    int firstNew = texts.size();
    while (begun < drafts.size() && open < lastRows.length) {
      Draft draft = drafts.get(begun);
      int[] prompt = draft.prompt();
      boolean joins =
          texts.size() > firstNew && Arrays.equals(drafts.get(begun - 1).prompt(), prompt);
      int count = joins ? 0 : prompt.length - inherited.length;
      if (count > tokens.length - rows || count + draft.unread() > cells.free() - promised) {
        return;
      }
      if (joins) {
        cells.release(inherited, inherited.length);
      } else {
        add(draft, Arrays.copyOf(inherited, cache.size().tokens()), inherited.length);
      }
      Text text = texts.getLast();
      text.drafts().add(draft);
      promised += draft.unread();
      open++;
      begun++;
      int shared = begun < drafts.size() ? shared(prompt, drafts.get(begun).prompt()) : 0;
      inherited = Arrays.copyOf(text.cells(), shared);
      cells.retain(inherited, shared);
    }
  }

  /** The last token is always read, because its logits are needed. */
  private static int shared(int[] before, int[] prompt) {
    int differs = Arrays.mismatch(before, prompt);
    int same = Math.min(differs < 0 ? prompt.length : differs, prompt.length - 1);
    return prompt.length - same > MOST_OWN_PER_SHARED * same ? 0 : same;
  }

  /** Adds a draft's tokens from a position on to the next pass, as a new text. */
  private Text add(Draft draft, int[] own, int from) {
    for (int position = from; position < draft.length(); position++, rows++) {
      tokens[rows] = draft.text()[position];
      positions[rows] = position;
      own[position] = cells.takeAfter(position == 0 ? -1 : own[position - 1]);
    }
    lastRows[parts.size()] = rows - 1;
    parts.add(new Part(own, from, draft.length() - from));
    texts.add(new Text(new ArrayList<>(), own));
    return texts.getLast();
  }
}
