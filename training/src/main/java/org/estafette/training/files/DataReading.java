package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.TracedData;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.files.PieceDigests.Range;
import org.jspecify.annotations.Nullable;

/** The files of a configuration's data as they are now, from which a manifest is made. */
final class DataReading {
  /** A piece that is not hashed yet. */
  private record Found(Range range, @Nullable Long training, @Nullable Long validation) {}

  private final RunConfig config;
  private final ConfiguredFiles configured;
  private final Map<Part, LocalFiles> parts = new LinkedHashMap<>();
  private final Map<String, Predicate<String>> output = new HashMap<>();
  private boolean complete = true;

  DataReading(RunConfig config) {
    this.config = config;
    this.configured = new ConfiguredFiles(config);
    for (Part part : Part.values()) {
      if (part.isData() && configured.isRead(part, false)) {
        try {
          LocalFiles files = configured.list(part);
          parts.put(part, files);
          output.put(part.key, RunOutput.in(files));
        } catch (IOException e) {
          // For a user's own kind of data, the path need not name a file.
          complete = false;
        }
      }
    }
  }

  /** Whether all paths could be listed. */
  boolean isComplete() {
    return complete;
  }

  /** Whether a run has written the piece's file. */
  boolean isOutput(DataPiece piece) {
    return output.getOrDefault(piece.part(), _ -> false).test(piece.name());
  }

  /**
   * Stays the same while no file is added, removed or written, so that the data need not be opened
   * to compare it. It is empty if a file is too new to be sure.
   */
  String listing() {
    List<String> lines = new ArrayList<>();
    for (LocalFiles files : parts.values()) {
      RunOutput.without(files).files().forEach(file -> lines.add(Range.whole(file).version()));
    }
    return lines.contains("") ? "" : KnownDigests.ofLines(lines);
  }

  /** Describes the data that was opened from these files, reusing the {@code known} digests. */
  DataManifest manifest(Dataset dataset, List<DataPiece> known, Consumer<Notice> notices)
      throws IOException {
    TracedData traced = dataset instanceof TracedData tells ? tells : null;
    List<CorpusPiece> told = traced == null ? List.of() : traced.pieces();
    Map<Part, List<Found>> found = locate(told);
    List<DataPiece> pieces = new ArrayList<>();
    for (Map.Entry<Part, LocalFiles> part : parts.entrySet()) {
      LocalFiles files = part.getValue();
      List<Found> all =
          found.isEmpty()
              ? listed(part.getKey(), files)
              : found.getOrDefault(part.getKey(), List.of());
      String[] digests =
          PieceDigests.of(files.root(), all.stream().map(Found::range).toList(), known, notices);
      for (int i = 0; i < digests.length; i++) {
        Range range = all.get(i).range();
        pieces.add(
            new DataPiece(
                part.getKey().key,
                files.nameOf(range.file()),
                range.offset(),
                range.bytes(),
                digests[i],
                all.get(i).training(),
                all.get(i).validation(),
                range.version()));
      }
    }
    return new DataManifest(
        new DataManifest.Head(
            pieces.size(),
            Feed.size(config, dataset),
            told.isEmpty()
                ? null
                : (Long) told.stream().mapToLong(CorpusPiece::validationTokens).sum(),
            dataset.shards(),
            contentDigest(dataset),
            traced == null ? "" : traced.trainingDigest(),
            listing(),
            List.of()),
        pieces);
  }

  /** Empty if the data does not tell. */
  static String contentDigest(Dataset dataset) {
    return dataset instanceof TracedData traced ? traced.contentDigest() : "";
  }

  /** Finds the listed file of each piece. The result is empty unless all are found. */
  private Map<Part, List<Found>> locate(List<CorpusPiece> told) {
    Map<Path, Map.Entry<Part, LocalFiles.File>> byPath = new HashMap<>();
    parts.forEach((part, files) ->
        files
            .files()
            .forEach(file -> byPath.putIfAbsent(comparable(file.path()), Map.entry(part, file))));
    Map<Part, List<Found>> found = new HashMap<>();
    for (CorpusPiece piece : told) {
      Map.Entry<Part, LocalFiles.File> listed = byPath.get(comparable(Path.of(piece.file())));
      if (listed == null) {
        return Map.of();
      }
      if (piece.trainingTokens() + piece.validationTokens() == 0
          && piece.bytes() >= KnownDigests.LARGE) {
        continue; // With data.max-bytes, most of a large corpus may not be read.
      }
      Range range = new Range(listed.getValue(), piece.offset(), piece.bytes());
      found
          .computeIfAbsent(listed.getKey(), _ -> new ArrayList<>())
          .add(new Found(range, piece.trainingTokens(), piece.validationTokens()));
    }
    return found;
  }

  private static Path comparable(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** For data that does not tell its pieces: all files that it may read. */
  private List<Found> listed(Part part, LocalFiles files) throws IOException {
    Set<String> unread = configured.unread(part, files.root());
    return RunOutput.without(files).files().stream()
        .filter(file -> !unread.contains(file.name()))
        .map(file -> new Found(Range.whole(file), null, null))
        .toList();
  }
}
