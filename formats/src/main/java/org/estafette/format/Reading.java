package org.estafette.format;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.notice.Texts;

/**
 * The ways in which a run can depart from the usual reading of text and chats. Each gives other
 * tokens or holds out others, so a run keeps its own for good, and a new run has none.
 */
public enum Reading {
  /**
   * Whole documents are held out, or the end of each. A limit takes the first part of a file, no
   * folder is refused or left out for what it holds, and steps draw their windows at random.
   */
  WHOLE_DOCUMENTS,

  /** All files of a folder are one text: it has no splits, tables, zstd or chats. */
  UNSORTED_FILES,

  /** Files are bytes that are not decoded, links are not followed, and a zip is read whole. */
  RAW_BYTES,

  /** The tokenizer is {@code tokenizer.json} as it is written, and gets text in NFC. */
  LITERAL_TOKENIZER,

  /** Only a built-in family of models overrules the tokenizer class that the files name. */
  NAMED_TOKENIZER,

  /** The first line of CSV is its header, and spaces around a cell are part of it. */
  LITERAL_CSV,

  /**
   * A stream cuts only plain lines into pieces. A broken line costs its whole piece, and one size
   * of a token is estimated for all kinds of files.
   */
  PLAIN_PIECES,

  /** A chat is learned as its template writes it, without the APIs' forms and most marks. */
  VERBATIM_CHATS,

  /**
   * Chats are held out record by record, not by prompt. A dot in a name leads into no object, and
   * the columns of a problem get no types.
   */
  FLAT_RECORDS,

  /** Columns of chats that have the type JSON stay texts. */
  UNDECODED_JSON,

  /** Chats with tools get the default template too, and the model loses its other templates. */
  DEFAULT_TEMPLATE,

  /**
   * Data that teaches the wrong thing is not refused, such as tool calls that the template drops,
   * empty prompts, loss masks and padding. Validation keeps the examples that are trained on.
   */
  UNCHECKED_DATA;

  public static final Option<String> KEY =
      Option.text(
              "reading",
              "",
              "How a stored run reads its data, if not as a new run does; it cannot be set.")
          .in(Scope.RUN);

  public static Set<Reading> of(DatasetRequest request) {
    return parse(request.get(KEY));
  }

  /**
   * Parses a value of {@link #KEY}.
   *
   * @throws IllegalArgumentException if it has an unknown word
   */
  public static Set<Reading> parse(String value) {
    Set<Reading> all = EnumSet.noneOf(Reading.class);
    for (String word : value.isEmpty() ? new String[0] : value.split(" ", -1)) {
      all.add(
          Stream.of(values())
              .filter(one -> one.word().equals(word))
              .findAny()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      Texts.format(
                          "data.reading has \"%s\" (expected the words that the run wrote)",
                          word))));
    }
    return all;
  }

  public static String value(Collection<Reading> all) {
    return all.stream().sorted().map(Reading::word).collect(Collectors.joining(" "));
  }

  /** Whether data that would teach the wrong thing is refused; measuring on it does no harm. */
  public static boolean checksData(DatasetRequest request) {
    return !request.measuring() && !UNCHECKED_DATA.isIn(request);
  }

  public boolean isIn(DatasetRequest request) {
    return of(request).contains(this);
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
