package org.estafette.format.data.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.ModelFileException;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.SkippedData;
import org.estafette.format.data.corpus.TextFiles;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.data.token.StoredTokens;
import org.estafette.format.data.token.TokenSplits;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubRanges;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The files at one path or name of a corpus, none of which has been fetched.
 *
 * @param location the path, or the name with its commit
 * @param validation null if it has no files for that
 */
record CorpusListing(
    String location, Pieces training, @Nullable Pieces validation, List<Notice> notices) {
  /**
   * @param use {@code MEASURING} to list validation data in place of that for training
   * @throws IOException if it cannot be read in pieces; the message says why
   */
  static CorpusListing of(
      DatasetRequest request, Tokenizer tokenizer, String given, SplitUse use, Hub hub)
      throws IOException {
    DataSetName name = DataSetName.of(given);
    if (name != null) {
      return onHub(request, tokenizer, HubData.list(hub, name, use), use, hub);
    }
    Path path = TokenFileNames.resolve(Path.of(given));
    boolean measured = use == SplitUse.MEASURING;
    TokenSplits tokens =
        StoredTokens.find(
            request, path, measured ? null : TextRequest.validationLocation(request), use);
    if (!tokens.all().isEmpty()) {
      boolean validates = !measured && !tokens.validation().isEmpty();
      return new CorpusListing(
          given,
          new TokenPieces(
              path, measured ? tokens.all() : tokens.training(), tokenizer.vocabulary()),
          validates ? new TokenPieces(path, tokens.validation(), tokenizer.vocabulary()) : null,
          tokens.notices());
    }
    FileOptions options = TextRequest.folderOptions(request, measured);
    try (TextFiles files = TextFiles.open(path, options, use)) {
      if (files.main().isZip()) {
        throw new UnreadableDataException(
            given, "a zip cannot be read in pieces (expected files or a folder); extract it");
      }
      List<Notice> notices = new ArrayList<>(files.notices());
      SkippedData.check(path, options, notices::add);
      CorpusStream validation = files.validation();
      return new CorpusListing(
          given,
          pieces(request, tokenizer, files.main()),
          validation == null ? null : pieces(request, tokenizer, validation),
          notices);
    }
  }

  private static Pieces pieces(DatasetRequest request, Tokenizer tokenizer, CorpusStream stream)
      throws IOException {
    List<RangeFile> files =
        stream.files().stream()
            .filter(file -> file.size() > 0 && !SkippedData.isMediaOrProgram(file.name()))
            .map(file ->
                RangeFile.onDisk(
                    stream.location(file),
                    file.composed().name(),
                    file.size(),
                    file.changed(),
                    stream.format(file)))
            .toList();
    if (files.isEmpty()) {
      throw stream.withoutText();
    }
    return new TextPieces(files, request, tokenizer);
  }

  private static CorpusListing onHub(
      DatasetRequest request, Tokenizer tokenizer, HubData.Listing listed, SplitUse use, Hub hub)
      throws IOException {
    if (listed.byRole().isEmpty()) {
      throw new UnreadableDataException(
          listed.pinned().toString(), "a slice cannot be read in pieces (expected a whole split)");
    }
    HubRanges ranges = hub.ranges(listed.files(), TextRequest.notices(request));
    Map<Split, Pieces> byRole = new EnumMap<>(Split.class);
    for (Map.Entry<Split, List<String>> role : listed.byRole().entrySet()) {
      Map<String, Long> sizes;
      try {
        sizes = ranges.sizes(role.getValue());
      } catch (IOException e) {
        throw HubData.failure(listed.pinned(), e);
      }
      List<RangeFile> files =
          role.getValue().stream()
              .sorted()
              .map(file -> onHub(listed.pinned(), ranges, file, sizes.getOrDefault(file, 0L)))
              .filter(file -> file.size() > 0)
              .toList();
      if (files.isEmpty()) {
        throw UnreadableDataException.noRows(listed.pinned().toString());
      }
      byRole.put(role.getKey(), new TextPieces(files, request, tokenizer));
    }
    Pieces main = byRole.values().iterator().next();
    return new CorpusListing(
        listed.pinned().toString(),
        main,
        use == SplitUse.MEASURING ? null : byRole.get(Split.VALIDATION),
        listed.notices());
  }

  private static RangeFile onHub(DataSetName set, HubRanges ranges, String file, long size) {
    return new RangeFile(
        file,
        size,
        0,
        DataFile.named(file),
        (from, length) -> {
          try {
            return ranges.read(file, size, from, length);
          } catch (IOException e) {
            boolean refused = e instanceof ModelFileException;
            String label = file + " of " + set.hub().repository();
            throw new RangeFile.Outage(label, HubData.reason(set, e), refused, e);
          }
        });
  }

  long bytes() {
    return training.files().stream().mapToLong(RangeFile::size).sum();
  }

  /**
   * A digest of the training files' names and sizes, which is equal for copies in different
   * folders.
   */
  String digest() {
    return KnownDigests.ofLines(
        training.files().stream()
            .map(
                file -> file.name().substring(file.name().lastIndexOf('/') + 1) + " " + file.size())
            .toList());
  }

  /** Changes whenever a file is written. */
  String version() {
    List<RangeFile> files = new ArrayList<>(training.files());
    files.addAll(validation == null ? List.of() : validation.files());
    List<String> lines = new ArrayList<>(List.of(location));
    files.forEach(file -> lines.add(file.name() + " " + file.size() + " " + file.changed()));
    return KnownDigests.ofLines(lines);
  }
}
