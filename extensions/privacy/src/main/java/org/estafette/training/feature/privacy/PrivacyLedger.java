package org.estafette.training.feature.privacy;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;

/**
 * {@code privacy.jsonl}: a line for each round, on disk before anyone sees the round's model. A
 * checkpoint alone would miss the rounds between itself and a crash. Lines are only appended, so a
 * superseded server cannot erase those of its successor.
 */
public final class PrivacyLedger {
  private final Path folder;
  private final Path file;

  public PrivacyLedger(RunFolder run) {
    this.folder = run.path();
    this.file = folder.resolve("privacy.jsonl");
  }

  /**
   * All recorded rounds; none if there is no file.
   *
   * @throws CheckpointException if a line is damaged
   */
  public List<Rounds> read() throws IOException {
    List<Rounds> all = new ArrayList<>();
    if (!Files.exists(file)) {
      return all;
    }
    List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      // A line that a crash cut off belongs to a round that was never released.
      if (line.isEmpty() || (line.startsWith("{") && !line.contains("}"))) {
        continue;
      }
      try {
        all.add(Json.LINES.readValue(line, Rounds.class));
      } catch (JsonProcessingException e) {
        throw new CheckpointException(
            Texts.format(
                "%s, line %s is damaged (expected noise, sampling and count of rounds), so the"
                    + " privacy spent is unknown; write it like the lines around it",
                file, i + 1));
      }
    }
    return all;
  }

  /** Appends rounds and forces them to disk. */
  public void append(List<Rounds> rounds) throws IOException {
    if (rounds.isEmpty()) {
      return;
    }
    boolean created = !Files.exists(file);
    String text = (created || endsWithNewline() ? "" : "\n") + lines(rounds);
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    if (created) {
      Platform.current().files().syncFolder(folder);
    }
  }

  public static String lines(List<Rounds> rounds) {
    return rounds.stream().map(r -> Json.line(r) + "\n").collect(Collectors.joining());
  }

  private boolean endsWithNewline() throws IOException {
    try (FileChannel in = FileChannel.open(file)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return in.size() == 0 || (in.read(last, in.size() - 1) == 1 && last.get(0) == '\n');
    }
  }

  public Path file() {
    return file;
  }
}
