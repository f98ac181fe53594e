package org.estafette.format.data.token;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.token.Stretches.Stretch;

/**
 * Chooses a number of tokens evenly from all parts of a sequence, in stretches that are whole
 * documents where possible. The choice depends only on the tokens, so it is the same for every
 * seed, context and form of the files. Stored runs rely on it: a change needs a new {@link
 * org.estafette.format.Reading}.
 */
final class EvenSampler {
  private static final int USUAL_STRETCHES = 32;
  private static final int MAX_STRETCHES = 2048;
  private static final int MIN_LENGTH = 32;

  /** More than the usual number of stretches are taken once they would be longer than this. */
  private static final int LONG = 1 << 14;

  /** The end of a stretch moves at most this far to meet the end of a document. */
  private static final int NEAR = 1 << 12;

  /** The total may miss what is wanted by one part in this many. */
  private static final int PRECISION = 50;

  private static final double GOLDEN = 0.6180339887498949;

  private final TokenArray tokens;

  /** The tokens that begin and end a document; −1 if there is none. */
  private final int beginning;

  private final int end;
  private final int[] window = new int[2 * NEAR + 2];

  EvenSampler(TokenArray tokens, Tokenizer tokenizer) {
    this.tokens = tokens;
    this.beginning = tokenizer.beginning().length == 0 ? -1 : tokenizer.beginning()[0];
    this.end = tokenizer.end().orElse(-1);
  }

  /** Stretches that hold this many tokens, within 2 %. */
  Stretches choose(long wanted) {
    long total = tokens.length();
    if (wanted >= total) {
      return Stretches.of(0, total);
    }
    if (2 * wanted > total) {
      return choose(total - wanted).complement(total);
    }
    long few = Math.clamp(wanted / MIN_LENGTH, 1, USUAL_STRETCHES);
    long count = Math.clamp(wanted / LONG, few, MAX_STRETCHES);
    long usual = wanted / count;
    List<Stretch> chosen = new ArrayList<>();
    long taken = 0;
    long to = 0;
    for (int i = 1; i <= count; i++) {
      // The place within each part varies, so that shards of one size are not all cut alike.
      long place = total * (i - 1) / count + (long) (i * GOLDEN % 1 * (total / count - usual));
      long from = boundary(place, usual, to, Math.max(to, total - (wanted - taken)));
      // Each stretch makes up for what the earlier ones have too much or too little.
      long missing = wanted * i / count - taken;
      to = boundary(from + missing, i < count ? usual : wanted / PRECISION, from, total);
      chosen.add(new Stretch(from, to));
      taken += to - from;
    }
    return new Stretches(chosen);
  }

  /** The nearest place between two documents within the bounds, or else the place itself. */
  private long boundary(long wanted, long radius, long min, long max) {
    long place = Math.clamp(wanted, min, max);
    long reach = Math.min(radius, NEAR);
    long first = Math.max(0, place - reach - 1);
    tokens.copy(first, (int) (Math.min(tokens.length(), place + reach + 1) - first), window, 0);
    for (long distance = 0; distance <= reach; distance++) {
      if (place - distance >= min && isBoundary(place - distance, first)) {
        return place - distance;
      }
      if (place + distance <= max && isBoundary(place + distance, first)) {
        return place + distance;
      }
    }
    return place;
  }

  private boolean isBoundary(long place, long windowStart) {
    int at = (int) (place - windowStart);
    return place == 0
        || place == tokens.length()
        || window[at - 1] == end
        || (window[at] == beginning && beginning != end);
  }
}
