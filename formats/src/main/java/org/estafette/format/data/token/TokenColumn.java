package org.estafette.format.data.token;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.commons.io.function.IOConsumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.DocumentMarks;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.HeapGrowth;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.token.TokenSelection.Origin;
import org.estafette.notice.Notice;

/**
 * Reads a column of tokens, such as {@code input_ids}. Its rows are copied into the cache, and then
 * split and limited like a token file.
 *
 * <p>Rows lose the padding that {@code attention_mask} marks, and get the BOS and EOS tokens that
 * they lack. Rows of one length count as packed, and are joined as they are. Reading Parquet takes
 * memory for a row group.
 */
final class TokenColumn {
  private static final String USUAL = "input_ids";
  private static final Pattern SPELLED_OUT = Pattern.compile("\\[\\s*\\d[\\d\\s,.]*+]");

  /** This many rows at the beginning show whether rows are packed. */
  private static final int SURVEY = 1000;

  /** A file of records, with the stream that opens it. */
  private record Source(CorpusStream corpus, DocumentCandidate file, boolean validation) {}

  private final TextSources texts;
  private final String field;
  private final TokenSelection.Options options;
  private final TokenRow row;
  private final List<Source> sources = new ArrayList<>();

  TokenColumn(TextSources texts, String field, TokenSelection.Options options) {
    this.texts = texts;
    this.field = field;
    this.options = options;
    this.row = new TokenRow(field, options.tokenizer());
    for (TextSources.Part part : texts.parts(0)) {
      for (DocumentCandidate file : withRecords(part.corpus())) {
        sources.add(new Source(part.corpus(), file, part.validation() == 1));
      }
    }
  }

  /**
   * The field whose tokens are read; empty if the data is text.
   *
   * @param field data.field
   * @param orUsual whether {@code input_ids} is taken if the records have nothing in that field
   * @throws UnreadableDataException if only some paths hold tokens
   */
  static Optional<String> field(TextSources texts, String field, boolean orUsual)
      throws UnreadableDataException {
    CorpusStream first = texts.main();
    Optional<String> found = field(first, field, orUsual);
    for (CorpusStream other : texts.parts(0).stream().skip(1).map(p -> p.corpus()).toList()) {
      boolean tokens = field(other, found.orElse(field), orUsual).isPresent();
      if (tokens != found.isPresent()) {
        throw new UnreadableDataException(
            other.path().toString(),
            (tokens
                    ? "it has a column of tokens (expected text"
                    : "it has no tokens in \"" + found.orElse(field) + "\" (expected them")
                + ", as in the first data for training): give all data in one form");
      }
    }
    return found;
  }

  private static Optional<String> field(CorpusStream corpus, String field, boolean orUsual)
      throws UnreadableDataException {
    if (field.isEmpty() || !corpus.isMostlyRecords() || withRecords(corpus).isEmpty()) {
      return Optional.empty();
    }
    List<String> names = orUsual ? List.of(field, USUAL) : List.of(field);
    Object[] first = new Object[names.size()];
    long read = corpus.read();
    try {
      for (DocumentCandidate file : withRecords(corpus)) {
        if (corpus.records(file, new HashSet<>(names), true, rows -> look(rows, names, first))) {
          break;
        }
      }
    } catch (UnreadableDataException e) {
      // Reading it will fail in the same way and report it.
    }
    corpus.rewind(read);
    int at = first[0] == null ? names.size() - 1 : 0;
    if (names.get(at).equals(USUAL)
        && first[at] instanceof String text
        && SPELLED_OUT.matcher(text).matches()) {
      throw new UnreadableDataException(
          corpus.path().toString(),
          "the tokens in \"input_ids\" are written as text (expected lists of integers): save"
              + " them as lists, in JSON lines or Parquet");
    }
    boolean tokens =
        first[at] instanceof List<?> list
            && (names.get(at).equals(USUAL) || TokenRow.isInteger(list.getFirst()));
    return tokens ? Optional.of(names.get(at)) : Optional.empty();
  }

  /** Notes the first value of each field, and returns whether the file has any record. */
  private static boolean look(Records rows, List<String> names, Object[] first) throws IOException {
    int count = 0;
    for (; count < SURVEY && first[0] == null && rows.next(); count++) {
      for (int i = 0; i < first.length; i++) {
        Object value = first[i] == null ? rows.exactValue(names.get(i)) : null;
        if (value != null && !value.equals(List.of())) {
          first[i] = value;
        }
      }
    }
    return count > 0;
  }

  private static List<DocumentCandidate> withRecords(CorpusStream corpus) {
    return corpus.files().stream().filter(f -> f.size() > 0 && corpus.hasRecords(f)).toList();
  }

  TokenCorpus read(TokenCache cache, ReadProgress progress) throws IOException {
    Tokenizer tokenizer = options.tokenizer();
    if (tokenizer instanceof ByteTokenizer) {
      throw new UnreadableDataException(
          texts.main().path().toString(),
          "it holds tokens, in \""
              + field
              + "\" (expected text, because there is no tokenizer): give the tokenizer that"
              + " produced them with --tokenizer");
    }
    texts.notices().forEach(options.notices());
    List<CorpusStream> packed = new ArrayList<>();
    for (TextSources.Part part : texts.parts(0)) {
      if (survey(part.corpus())) {
        packed.add(part.corpus());
      }
    }
    options.notices().accept(Notice.plain(description(!packed.isEmpty())));
    List<byte[]> key = new ArrayList<>();
    key.add(String.join("\n", "tokens", field, texts.identity()).getBytes(StandardCharsets.UTF_8));
    key.addAll(new TreeMap<>(tokenizer.files()).values());
    StoredColumn stored =
        cache.get(
            TokenCache.key(key),
            texts.main().path().toAbsolutePath().normalize().toString(),
            into -> write(into, packed, progress),
            StoredColumn::isComplete,
            StoredColumn::read);
    long training = sources.stream().filter(source -> !source.validation()).count();
    long boundary = stored.counts().stream().limit(training).mapToLong(Long::longValue).sum();
    return TokenSelection.of(stored.tokens(), boundary, options).corpus(origins(stored.counts()));
  }

  private String description(boolean packed) {
    return "reading the tokens in \""
        + field
        + (packed ? "\"; its rows have one length, so they are joined as they are" : "\"");
  }

  /** Whether the rows are packed: cut to one length, without regard to documents. */
  private boolean survey(CorpusStream corpus) throws UnreadableDataException {
    List<String> others =
        DocumentCandidate.names(
            corpus.files().stream().filter(f -> !corpus.hasRecords(f)).toList());
    new SplitFiles(List.of(), List.of(), List.of(), others).notices().forEach(options.notices());
    List<Integer> lengths = new ArrayList<>();
    Set<Integer> inner = new HashSet<>();
    int[] padded = {0};
    for (DocumentCandidate file : withRecords(corpus)) {
      int before = lengths.size();
      if (before < SURVEY) {
        corpus.records(
            file,
            row.wanted(),
            true,
            rows -> {
              while (lengths.size() < SURVEY && rows.next()) {
                int[] tokens = row.read(rows);
                lengths.add(tokens.length);
                padded[0] += isPadded(tokens) ? 1 : 0;
              }
              return true;
            });
        // The last row of a file may hold what was left over.
        inner.addAll(lengths.subList(before, Math.max(before, lengths.size() - 1)));
      }
    }
    int longest = lengths.stream().mapToInt(Integer::intValue).max().orElse(0);
    if (longest == 0 && lengths.size() < SURVEY) {
      throw new UnreadableDataException(
          corpus.path().toString(), "there are no tokens in \"" + field + "\"");
    }
    boolean packed = inner.equals(Set.of(longest)) && Collections.frequency(lengths, longest) > 1;
    if (packed && 10 * padded[0] > lengths.size()) {
      options.refuse(
          corpus.path(),
          "its rows are padded, and have no attention_mask (expected that column, because padding"
              + " must not count in the loss): keep the column, or tokenize without padding");
    }
    return packed;
  }

  private boolean isPadded(int[] tokens) {
    return tokens.length > Padding.LENGTH
        && IntStream.of(0, tokens.length - Padding.LENGTH)
            .anyMatch(from -> Padding.beginsAt(from, at -> tokens[(int) at], options.tokenizer()));
  }

  private void write(Path folder, List<CorpusStream> packed, ReadProgress progress)
      throws IOException {
    Copier copier = new Copier(progress);
    List<IOConsumer<TokenWriter>> files = new ArrayList<>();
    for (Source source : sources) {
      files.add(into -> copier.copy(source, packed.contains(source.corpus()), into));
    }
    StoredColumn.write(folder, options.tokenizer().vocabulary(), files);
    progress.on(copier.total, copier.total, copier.documents);
  }

  /** Copies rows, and adds the marks that documents lack. */
  private final class Copier {
    private final DocumentMarks marks = new DocumentMarks(options.tokenizer());
    private final long total = sources.stream().mapToLong(source -> source.file().size()).sum();
    private final HeapGrowth heap = new HeapGrowth();
    private final ReadProgress progress;
    private long done;
    private int documents;
    private int last = -1;

    Copier(ReadProgress progress) {
      this.progress = progress;
    }

    void copy(Source source, boolean packed, TokenWriter into) throws IOException {
      CorpusStream corpus = source.corpus();
      corpus.rewind(0);
      corpus.records(
          source.file(),
          row.wanted(),
          true,
          rows -> {
            while (rows.next()) {
              int[] tokens = row.read(rows);
              into.write(packed || tokens.length == 0 ? tokens : marked(tokens));
              if (++documents % SURVEY == 0) {
                progress.on(done + corpus.read(), total + 1, documents);
                heap.check();
              }
            }
            return true;
          });
      done += source.file().size();
    }

    /** A token that both ends and begins documents stands between two of them once. */
    private int[] marked(int[] document) {
      int[] tokens = marks.ended(marks.begun(document));
      int first = tokens[0] == last && marks.isMark(last) ? 1 : 0;
      last = tokens[tokens.length - 1];
      return Arrays.copyOfRange(tokens, first, tokens.length);
    }
  }

  /** The entries of a zip are one piece, because only the zip is a file. */
  private List<Origin> origins(List<Long> counts) throws IOException {
    List<Origin> origins = new ArrayList<>();
    for (int i = 0; i < counts.size(); i++) {
      Path root = sources.get(i).corpus().path();
      Path file = Files.isDirectory(root) ? root.resolve(sources.get(i).file().name()) : root;
      boolean same = !origins.isEmpty() && origins.getLast().file().equals(file.toString());
      long tokens = counts.get(i) + (same ? origins.removeLast().tokens() : 0);
      origins.add(new Origin(file.toString(), 0, Files.size(file), tokens));
    }
    return origins;
  }
}
