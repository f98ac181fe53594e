package org.estafette.format.data.token;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.UserCache;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.token.Stretches.Stretch;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.FileVersion;

/**
 * Checks on all cores that the tokens of a run are in the vocabulary. A large file that has passed
 * is not read again until it changes.
 */
final class TokenCheck {
  /** The result for a smaller file is not worth keeping. */
  private static final long LARGE = 1 << 22;

  /** Checking this many tokens takes long enough to say so. */
  private static final long SLOW = 500_000_000;

  private static final int CHUNK = 1 << 14;

  /**
   * What is to be checked of a file.
   *
   * @param key under which success is remembered; empty if it is not
   */
  private record Job(TokenFile file, List<Stretch> stretches, String key) {}

  private TokenCheck() {}

  /**
   * Checks the tokens that are used.
   *
   * @param files in the order of the selection's tokens
   * @throws UnreadableDataException for the first token that the tokenizer lacks
   */
  static void run(List<TokenFile> files, TokenSelection used, Consumer<Notice> notices)
      throws IOException {
    List<Job> jobs = new ArrayList<>();
    long from = 0;
    for (TokenFile file : files) {
      String key = key(file, used.tokenizer());
      if (key.isEmpty() || KnownDigests.recall(key).isEmpty()) {
        jobs.add(job(file, from, used, key));
      }
      from += file.count();
    }
    long count =
        jobs.stream().flatMap(job -> job.stretches().stream()).mapToLong(Stretch::length).sum();
    if (count >= SLOW) {
      notices.accept(Notice.of(Label.CHECKING, Texts.format("%,d tokens", count)));
    }
    Optional<UnreadableDataException> failure =
        jobs.parallelStream().flatMap(job -> check(job, used.tokenizer()).stream()).findFirst();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  static String expectation(Tokenizer tokenizer) {
    return "(expected 0 to "
        + (tokenizer.vocabulary() - 1)
        + (tokenizer instanceof ByteTokenizer
            ? ", as each byte is a token without a tokenizer)"
            : ", the tokens of the tokenizer)")
        + ": give the tokenizer that produced the data with --tokenizer";
  }

  private static String key(TokenFile file, Tokenizer tokenizer) throws IOException {
    FileVersion version = FileVersion.of(file.path());
    if (version.size() < LARGE || !version.isSettled()) {
      return "";
    }
    return UserCache.key(
        List.of(
            file.path().toRealPath().toString(),
            version.toString(),
            file.type().toString(),
            "tokens below " + tokenizer.vocabulary()));
  }

  private static Job job(TokenFile file, long from, TokenSelection used, String key) {
    long to = from + file.count();
    List<Stretch> some = new ArrayList<>(used.training().between(from, to).all());
    some.addAll(used.validation().between(from, to).all());
    if (some.stream().mapToLong(Stretch::length).sum() == file.count()) {
      return new Job(file, List.of(new Stretch(0, file.count())), key);
    }
    some.replaceAll(one -> new Stretch(one.from() - from, one.to() - from));
    return new Job(file, some, "");
  }

  private static Optional<UnreadableDataException> check(Job job, Tokenizer tokenizer) {
    TokenFile file = job.file();
    for (Stretch stretch : job.stretches()) {
      OptionalLong found = firstForeign(file.tokens(), stretch, tokenizer.vocabulary());
      if (found.isPresent()) {
        long at = found.getAsLong();
        return Optional.of(
            new UnreadableDataException(
                file.path().toString(),
                file.header() + at * file.type().width(),
                Texts.format(
                    "it has the token %s at index %s %s", file.get(at), at, expectation(tokenizer)),
                null));
      }
    }
    if (!job.key().isEmpty()) {
      KnownDigests.remember(job.key(), KnownDigests.ofLines(List.of(job.key())));
    }
    return Optional.empty();
  }

  private static OptionalLong firstForeign(TokenArray tokens, Stretch stretch, int vocabulary) {
    return LongStream.range(0, Math.ceilDiv(stretch.length(), CHUNK))
        .parallel()
        .map(chunk -> {
          long from = stretch.from() + chunk * CHUNK;
          int[] some = new int[(int) Math.min(CHUNK, stretch.to() - from)];
          tokens.copy(from, some.length, some, 0);
          for (int i = 0; i < some.length; i++) {
            if (some[i] < 0 || some[i] >= vocabulary) {
              return from + i;
            }
          }
          return -1;
        })
        .filter(index -> index >= 0)
        .findFirst();
  }
}
