package org.estafette.format.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** What the tests of chats share: a folder for records, and a way to see their examples. */
public abstract class ChatFolder {
  public static final Path CHATS = DataFolder.RESOURCES.resolve("chats");
  public static final String ONE =
      "{'messages':[{'role':'user','content':'Q'},{'role':'assistant','content':'A'}]}\n";
  public static final String PLAIN = "User:\nQ\n\nAssistant:\n[A</s>]";

  public static final String VERBATIM = "verbatim-chats flat-records undecoded-json";

  public DataFolder data;
  public ChatTokenizer tokenizer;

  /** The value of data.reading, unless a test gives another. */
  public String reading() {
    return "";
  }

  @BeforeEach
  void open(@TempDir Path scratch) throws IOException {
    data = new DataFolder(scratch);
    tokenizer =
        new ChatTokenizer(TokenizerFolder.open(CHATS.resolve("tokenizer")), "", LocalDate.EPOCH);
  }

  public static String template(String name) throws IOException {
    return Files.readString(CHATS.resolve(name));
  }

  public Path json(String name, String singleQuoted) throws IOException {
    return data.write(name, singleQuoted.replace('\'', '"'));
  }

  public Dataset open(Path path, boolean measuring, int context, String... options) {
    Stream<String> own =
        Stream.of("tokenizer", CHATS.resolve("tokenizer").toString(), "reading", reading());
    return data.open(
        path, measuring, 1, context, Stream.concat(own, Stream.of(options)).toArray(String[]::new));
  }

  public List<Example> measured(Path path, String... options) {
    return ((ExampleDataset) open(path, true, 2000, options)).examples().validation();
  }

  /** The text of each example, with what counts in square brackets. */
  public List<String> marked(Path path, String... options) {
    List<String> texts = new ArrayList<>();
    for (Example example : measured(path, options)) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < example.length(); i++) {
        text.append(example.counts(i) && !example.counts(i - 1) ? "[" : "");
        text.append(tokenizer.spelled(example.token(i)));
        text.append(example.counts(i) && !example.counts(i + 1) ? "]" : "");
      }
      texts.add(text.toString());
    }
    return texts;
  }
}
