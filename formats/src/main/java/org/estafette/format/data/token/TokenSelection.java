package org.estafette.format.data.token;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;

/** Which stored tokens are trained on, and which are held out. */
public record TokenSelection(
    TokenArray tokens, Tokenizer tokenizer, Stretches training, Stretches validation) {
  private static final long BLOCK = 4096;

  /** The blocks of a larger corpus are longer, so that their list stays small. */
  private static final long MAX_BLOCKS = 1 << 17;

  /** The bytes of text per token are estimated at this many places, from this many tokens each. */
  private static final int SAMPLE = 256;

  /**
   * What the user asks for.
   *
   * @param share held out if no tokens are stored for validation; 1 for all
   * @param maxBytes data.max-bytes, which counts the text that the tokens stand for
   */
  record Options(
      Tokenizer tokenizer, double share, long maxBytes, boolean checked, Consumer<Notice> notices) {
    /** Refuses tokens that would teach the wrong thing, unless a stored run has begun with them. */
    void refuse(Path file, String why) throws UnreadableDataException {
      if (checked) {
        throw new UnreadableDataException(file.toString(), why);
      }
      notices.accept(Notice.caution(DataPaths.fileName(file) + ": " + why));
    }
  }

  /** A file or a range of it, and how many tokens come from there. */
  record Origin(String file, long offset, long bytes, long tokens) {}

  /**
   * Splits and limits the tokens. The limit comes second, so that what is held out under one limit
   * is not trained on under another.
   *
   * @param boundary where the tokens of the validation files begin
   */
  static TokenSelection of(TokenArray tokens, long boundary, Options options) {
    Tokenizer tokenizer = options.tokenizer();
    long all = tokens.length();
    Stretches training;
    Stretches validation;
    double trainingKept;
    double validationKept;
    if (boundary < all && options.share() < 1) {
      training = Stretches.of(0, boundary);
      validation = Stretches.of(boundary, all);
      trainingKept = kept(training.view(tokens), options);
      validationKept = kept(validation.view(tokens), options);
    } else {
      validation = new EvenSampler(tokens, tokenizer).choose(Math.round(all * options.share()));
      training = validation.complement(all);
      trainingKept = kept(tokens, options);
      validationKept = trainingKept;
    }
    training = thinned(training, trainingKept, tokens, tokenizer);
    validation = thinned(validation, validationKept, tokens, tokenizer);
    long used = training.length() + validation.length();
    if (used < all) {
      String line = "read only %,d of %,d tokens, from all parts, limited by data.max-bytes";
      options.notices().accept(Notice.plain(String.format(Locale.ROOT, line, used, all)));
    }
    return new TokenSelection(tokens, tokenizer, training, validation);
  }

  /** The share of some tokens that the limit allows. */
  private static double kept(TokenArray tokens, Options options) {
    return options.maxBytes() == Long.MAX_VALUE
        ? 1
        : Math.min(1, (double) options.maxBytes() / textBytes(tokens, options.tokenizer()));
  }

  private static Stretches thinned(
      Stretches some, double kept, TokenArray tokens, Tokenizer tokenizer) {
    EvenSampler sampler = new EvenSampler(some.view(tokens), tokenizer);
    return some.select(sampler.choose(Math.round(some.length() * kept)));
  }

  /** An estimate of the size of the tokens' text in UTF-8. */
  public static long textBytes(TokenArray tokens, Tokenizer tokenizer) {
    long places = Math.min(SAMPLE, Math.ceilDiv(tokens.length(), SAMPLE));
    long bytes = 0;
    long count = 0;
    for (int i = 0; i < places; i++) {
      long from = tokens.length() * i / places;
      int[] some = new int[(int) Math.min(SAMPLE, tokens.length() * (i + 1) / places - from)];
      tokens.copy(from, some.length, some, 0);
      // Foreign tokens cannot be decoded. TokenCheck reports them with their place.
      int[] known = Arrays.stream(some).filter(t -> t >= 0 && t < tokenizer.vocabulary()).toArray();
      bytes += tokenizer.decode(known).getBytes(StandardCharsets.UTF_8).length;
      count += known.length;
    }
    return Math.round((double) bytes / Math.max(1, count) * tokens.length());
  }

  /**
   * A view of the chosen tokens.
   *
   * @param origins of all stored tokens, in their order
   */
  TokenCorpus corpus(List<Origin> origins) {
    long block = Math.max(BLOCK, training.length() / MAX_BLOCKS);
    long[] starts = new long[(int) Math.ceilDiv(training.length(), block)];
    long[] keys = new long[starts.length];
    Arrays.setAll(starts, i -> i * block);
    Arrays.setAll(keys, i -> CounterRandom.key(i, starts[i]));
    TokenArray heldOut = validation.view(tokens);
    return new TokenCorpus(
        training.view(tokens),
        starts,
        keys,
        new int[starts.length],
        List.of("tokens"),
        heldOut,
        textBytes(heldOut, tokenizer),
        pieces(origins),
        "");
  }

  private List<CorpusPiece> pieces(List<Origin> origins) {
    List<CorpusPiece> pieces = new ArrayList<>();
    long from = 0;
    for (Origin origin : origins) {
      long to = from + origin.tokens();
      long trained = training.between(from, to).length();
      long heldOut = validation.between(from, to).length();
      pieces.add(new CorpusPiece(origin.file(), origin.offset(), origin.bytes(), trained, heldOut));
      from = to;
    }
    return pieces;
  }
}
