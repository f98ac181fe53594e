package org.estafette.format.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.data.StoredRows;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.chat.Question;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.notice.Require;

/**
 * What a run has made of its text, chats or {@link StoredRows}: the tokens, examples or rows that
 * it trains and validates on. Whatever it has skipped, cut off or not read is not in here, and
 * neither are the files' names. With the run's settings, this file gives the run's very batches. It
 * passes between machines of one release, and is never kept with a run.
 */
public final class SampleFile {
  /** The name that such a file must have. */
  public static final String NAME = "estafette.samples";

  private static final int TOKENS = 1;
  private static final int BYTES = 2;
  private static final int EXAMPLES = 3;
  private static final int ROWS = 4;

  /** The tokens of one of the {@link #passages}. */
  private static final int PASSAGE = 128;

  private SampleFile() {}

  public static boolean isNamedBy(DatasetRequest request) {
    String path = request.text("path", "").replace('\\', '/');
    return path.endsWith("/" + NAME) && TextRequest.paths(path).size() == 1;
  }

  /**
   * Writes the samples of data that was opened as text or as rows.
   *
   * @throws IOException also if it is other data
   */
  public static void write(Dataset data, Path file) throws IOException {
    try (SampleOutput out = new SampleOutput(Files.newOutputStream(file))) {
      switch (source(data)) {
        case TokenDataset text -> write(text, out);
        case ExampleDataset chats -> write(chats, out);
        case TextDataset text -> {
          out.writeByte(BYTES);
          out.writeValue(text.texts());
        }
        case StoredRows stored -> {
          out.writeByte(ROWS);
          for (RowTable rows : stored.tables()) {
            out.writeFloats(rows.features());
            out.writeInts(rows.labels(), Integer.BYTES);
            out.writeInts(rows.sources(), Integer.BYTES);
          }
        }
        default -> throw new IOException("the data is " + data + " (expected text or a table)");
      }
    }
  }

  static Dataset read(DatasetRequest request) throws IOException {
    return read(
        request,
        in ->
            switch (in.readByte()) {
              case TOKENS -> readTokens(in, request);
              case EXAMPLES -> readExamples(in, request);
              case BYTES ->
                  TextDataset.ofTexts(in.readList(byte[].class), TextRequest.options(request));
              default -> throw new IllegalArgumentException("an unknown kind of data");
            });
  }

  /**
   * Opens a sample file of {@link StoredRows}; {@code open} gets the rows for training and for
   * validation.
   */
  public static Dataset readRows(
      DatasetRequest request, int width, int classes, BiFunction<RowTable, RowTable, Dataset> open)
      throws IOException {
    return read(
        request,
        in -> {
          Require.argument(in.readByte() == ROWS, "another kind of data");
          Supplier<RowTable> rows =
              () ->
                  new RowTable(
                      width, in.readFloats(), in.readInts(classes), in.readInts(Integer.MAX_VALUE));
          return open.apply(rows.get(), rows.get());
        });
  }

  private static Dataset read(DatasetRequest request, Function<SampleInput, Dataset> reader)
      throws IOException {
    Path file = Path.of(request.text("path"));
    try {
      return reader.apply(SampleInput.of(file));
    } catch (IndexOutOfBoundsException | ClassCastException | IllegalArgumentException e) {
      throw new UnreadableDataException(
          file.toString(), 0, "it does not hold the samples of this run: " + e.getMessage(), e);
    }
  }

  private static void write(TokenDataset text, SampleOutput out) throws IOException {
    TokenCorpus corpus = text.corpus();
    out.writeByte(TOKENS);
    out.writeTokens(corpus.training(), text.tokenizer().vocabulary());
    out.writeLongs(corpus.blocks());
    out.writeLongs(corpus.keys());
    out.writeInts(corpus.sourceOf(), Integer.BYTES);
    out.writeValue(corpus.sources());
    out.writeTokens(corpus.validation(), text.tokenizer().vocabulary());
    out.writeLong(corpus.validationBytes());
    out.writeValue(corpus.digest());
  }

  private static Dataset readTokens(SampleInput in, DatasetRequest request) {
    Tokenizer tokenizer = TextRequest.tokenizer(request);
    TokenCorpus corpus =
        new TokenCorpus(
            in.readTokens(tokenizer.vocabulary()),
            in.readLongs(),
            in.readLongs(),
            in.readInts(Integer.MAX_VALUE),
            in.readList(String.class),
            in.readTokens(tokenizer.vocabulary()),
            in.readLong(),
            List.of(),
            in.read(String.class));
    return CorpusLoader.of(request).dataset(request, tokenizer, corpus);
  }

  private static void write(ExampleDataset chats, SampleOutput out) throws IOException {
    Examples examples = chats.examples();
    int width = TokenArray.width(chats.tokenizer().vocabulary());
    out.writeByte(EXAMPLES);
    out.writeValue(ChatTokenizer.trainedFiles(chats.tokenizer()));
    for (List<Example> some : List.of(examples.training(), examples.validation())) {
      out.writeInt(some.size());
      for (Example example : some) {
        out.writeInts(example.tokens(0, example.length()), width);
        BitSet counted = new BitSet();
        IntStream.range(0, example.length()).filter(example::counts).forEach(counted::set);
        out.writeValue(counted.toByteArray());
        out.writeBoolean(example.origin() instanceof Question);
        if (example.origin() instanceof Question problem) {
          write(problem, width, out);
        }
      }
    }
    out.writeBoolean(examples.paired());
    out.writeLong(examples.leftOut());
    out.writeValue(examples.trace().contentDigest());
    out.writeValue(examples.trace().trainingDigest());
  }

  /** A reward function gets all of a problem, and all of its columns. */
  private static void write(Question problem, int width, SampleOutput out) throws IOException {
    out.writeInts(problem.prompt(), width);
    out.writeInts(problem.answer(), width);
    out.writeValue(problem.asked());
    out.writeValue(problem.calls());
    out.writeValue(problem.tools());
    out.writeValue(problem.alternatives());
    out.writeValue(problem.array());
    out.writeValue(problem.columns());
  }

  private static Dataset readExamples(SampleInput in, DatasetRequest request) {
    Tokenizer tokenizer = ChatTokenizer.asTrained(TextRequest.tokenizer(request), in.readMap());
    Examples examples =
        new Examples(
            readExamples(in, tokenizer.vocabulary(), "problem "),
            readExamples(in, tokenizer.vocabulary(), "held-out problem "),
            in.readBoolean(),
            in.readLong(),
            new Examples.Trace(List.of(), in.read(String.class), in.read(String.class)));
    return new ExampleDataset(examples, tokenizer, request);
  }

  private static List<Example> readExamples(SampleInput in, int vocabulary, String place) {
    List<Example> examples = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      examples.add(
          new Example(
              in.readInts(vocabulary),
              BitSet.valueOf(in.read(byte[].class)),
              in.readBoolean()
                  ? new Question(
                      place + (examples.size() + 1),
                      in.readInts(vocabulary),
                      in.readInts(vocabulary),
                      in.read(Object.class),
                      in.readList(String.class),
                      in.read(List.class),
                      in.readList(String.class),
                      in.read(String.class),
                      in.readMap())
                  : null));
    }
    return examples;
  }

  private static Dataset source(Dataset data) {
    return data instanceof RoutedValidation routed ? routed.source() : data;
  }

  /** The text of up to so many passages each of the training and the validation data. */
  public static List<String> passages(Dataset data, int most) {
    List<int[]> passages = new ArrayList<>();
    switch (source(data)) {
      case TokenDataset text -> {
        for (TokenArray all : List.of(text.corpus().training(), text.corpus().validation())) {
          long step = Math.max(PASSAGE, all.length() / most);
          for (long at = 0; at < all.length(); at += step) {
            passages.add(new int[(int) Math.min(PASSAGE, all.length() - at)]);
            all.copy(at, passages.getLast().length, passages.getLast(), 0);
          }
        }
      }
      case ExampleDataset chats -> {
        Examples examples = chats.examples();
        for (List<Example> all : List.of(examples.training(), examples.validation())) {
          for (int i = 0; i < all.size(); i += Math.ceilDiv(all.size(), most)) {
            // The beginning may be the same system prompt in all of them.
            int length = all.get(i).length();
            passages.add(all.get(i).tokens(Math.max(0, length - PASSAGE), length));
          }
        }
      }
      default -> {}
    }
    return passages.stream().map(tokens -> data.tokenizer().decode(tokens)).toList();
  }
}
