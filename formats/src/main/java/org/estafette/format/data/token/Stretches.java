package org.estafette.format.data.token;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.TokenArray;

/** Ranges of a sequence of tokens, in ascending order and without overlap. */
record Stretches(List<Stretch> all) {
  record Stretch(long from, long to) {
    long length() {
      return to - from;
    }
  }

  Stretches {
    all = all.stream().filter(one -> one.length() > 0).toList();
  }

  static Stretches of(long from, long to) {
    return new Stretches(List.of(new Stretch(from, to)));
  }

  /** The number of their tokens. */
  long length() {
    return all.stream().mapToLong(Stretch::length).sum();
  }

  /** The other tokens of a sequence of this length. */
  Stretches complement(long length) {
    List<Stretch> gaps = new ArrayList<>();
    long from = 0;
    for (Stretch one : all) {
      gaps.add(new Stretch(from, one.from()));
      from = one.to();
    }
    gaps.add(new Stretch(from, length));
    return new Stretches(gaps);
  }

  /** What lies between two places. */
  Stretches between(long from, long to) {
    List<Stretch> some = new ArrayList<>();
    for (int i = firstAfter(from); i < all.size() && all.get(i).from() < to; i++) {
      some.add(new Stretch(Math.max(from, all.get(i).from()), Math.min(to, all.get(i).to())));
    }
    return new Stretches(some);
  }

  private int firstAfter(long place) {
    int low = 0;
    for (int high = all.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).to() <= place) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Translates stretches of this {@link #view} into stretches of the whole sequence. */
  Stretches select(Stretches ofView) {
    List<Stretch> some = new ArrayList<>();
    long at = 0;
    for (Stretch one : all) {
      long shift = one.from() - at;
      for (Stretch part : ofView.between(at, at + one.length()).all) {
        some.add(new Stretch(part.from() + shift, part.to() + shift));
      }
      at += one.length();
    }
    return new Stretches(some);
  }

  /** Their tokens, one after another. Nothing is copied. */
  TokenArray view(TokenArray whole) {
    return TokenArray.concat(all.stream().map(one -> whole.slice(one.from(), one.to())).toList());
  }
}
