package org.estafette.training.score;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** A model's answers with their marks, in JSON Lines. */
public final class AnswerFile {
  private AnswerFile() {}

  /** Whether a file is missing, is empty or holds answers, so that no data is lost with it. */
  public static boolean isReplaceable(Path file) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) == 0) {
      return true;
    }
    byte[] ours = "{\"place\":".getBytes(StandardCharsets.UTF_8);
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(ours.length), ours);
    }
  }

  public static void write(Path file, Marked all) throws IOException {
    Marked marked = all.byRecord();
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < marked.answers().size(); i++) {
        out.write(Json.line(line(marked, i)) + "\n");
      }
    }
  }

  private static Map<String, @Nullable Object> line(Marked marked, int index) {
    Answer answer = marked.answers().get(index);
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("place", answer.question().place());
    line.put("prompt", answer.question().asked());
    line.put("expected", answer.expected().whole());
    if (!answer.question().alternatives().isEmpty()) {
      line.put("alternatives", answer.question().alternatives());
    }
    line.put("answer", answer.written().whole());
    line.put("result", answer.written().result());
    line.put("ended", answer.ended());
    if (!marked.extras().isEmpty()) {
      Map<String, @Nullable Object> extra = new LinkedHashMap<>();
      marked.extras().forEach((name, column) -> extra.put(name, column.get(index)));
      line.put("extra", extra);
    }
    if (marked.marks()[index] == Double.NEGATIVE_INFINITY) {
      line.put("minus_infinity", true); // JSON has no such number, so its score is null.
    }
    if (marked.failed().get(index)) {
      line.put("failed", true);
    }
    line.put("score", marked.marks()[index]);
    return line;
  }
}
