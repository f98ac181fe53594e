package org.estafette.training.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The description of a run's data, with which every later start compares what it reads. The file
 * has one line for the whole and then one for each piece, so it can be read a piece at a time.
 *
 * <p>The first line has the totals and a digest of the tokens. A piece is a file or a range of a
 * large token file, and its line has its name, byte range, SHA-256, and training and validation
 * tokens. Tables, images and a user's own kinds of data have only a total, and all their files
 * count. A file is hashed again only if its size, times or inode have changed.
 */
public record DataManifest(Head head, List<DataPiece> pieces) {
  private static final String FILE = "data-manifest.jsonl";

  /**
   * The first line.
   *
   * @param pieces the number of lines that follow
   * @param trainingTokens in so many {@code shards}; some kinds of data have more with more shards
   * @param validationTokens null if the data does not tell
   * @param contentDigest of the tokens of both splits; empty if the data does not tell
   * @param trainingDigest of the training tokens alone; empty if the data does not tell
   * @param listing see {@link DataReading#listing}
   * @param changes a finding for each change of the data that the run has gone on with
   */
  record Head(
      int pieces,
      long trainingTokens,
      @Nullable Long validationTokens,
      int shards,
      String contentDigest,
      String trainingDigest,
      String listing,
      List<String> changes) {
    Head {
      changes = List.copyOf(changes);
      if (contentDigest == null || trainingDigest == null || listing == null) {
        throw new IllegalArgumentException("the first line lacks a field");
      }
    }
  }

  /**
   * Reads that of a run. A folder need not have one: a user's own program reads its data itself.
   *
   * @throws ConfigException if it is damaged
   */
  public static Optional<DataManifest> read(RunFolder folder) throws IOException {
    return read(folder, true);
  }

  private static Optional<DataManifest> read(RunFolder folder, boolean withPieces)
      throws IOException {
    try (BufferedReader lines = Files.newBufferedReader(file(folder))) {
      Head head = next(lines, Head.class, folder);
      List<DataPiece> pieces = new ArrayList<>();
      while (withPieces && pieces.size() < head.pieces()) {
        pieces.add(next(lines, DataPiece.class, folder));
      }
      return Optional.of(new DataManifest(head, pieces));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (JsonProcessingException | CharacterCodingException e) {
      throw damaged(folder);
    }
  }

  /** Reads only the first line. */
  static Optional<Head> firstLine(RunFolder folder) throws IOException {
    return read(folder, false).map(DataManifest::head);
  }

  /** The texts of the findings about changes of a run's data, the oldest first. */
  public static List<String> changes(RunFolder folder) throws IOException {
    return firstLine(folder).map(Head::changes).orElse(List.of());
  }

  private static <T> T next(BufferedReader lines, Class<T> type, RunFolder folder)
      throws IOException {
    String line = lines.readLine();
    T value = line == null ? null : Json.LINES.readValue(line, type);
    if (value == null) {
      throw damaged(folder);
    }
    return value;
  }

  private static ConfigException damaged(RunFolder folder) {
    return new ConfigException(
        file(folder)
            + " is damaged (expected the list of the run's data); delete it, and the run takes its"
            + " present data for the right one");
  }

  private static Path file(RunFolder folder) {
    return folder.path().resolve(FILE);
  }

  /** Replaces a run's manifest atomically. */
  public void write(RunFolder folder) throws IOException {
    RunFolder.replace(
        file(folder),
        temporary -> {
          try (Writer out = Files.newBufferedWriter(temporary)) {
            out.write(Json.line(head) + "\n");
            for (DataPiece piece : pieces) {
              out.write(Json.line(piece) + "\n");
            }
          }
        });
  }

  public static void delete(RunFolder folder) throws IOException {
    Platform.current().files().deleteIfExists(file(folder));
  }

  DataManifest withChanges(List<String> changes) {
    return new DataManifest(
        new Head(
            head.pieces(),
            head.trainingTokens(),
            head.validationTokens(),
            head.shards(),
            head.contentDigest(),
            head.trainingDigest(),
            head.listing(),
            changes),
        pieces);
  }
}
