package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.TextDetector;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.FolderLayout;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.UnsupportedFormats;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/**
 * Keeps a run from training on the small files beside data that it cannot read. Pictures, sound and
 * compiled programs are no such data, since notes and source trees have them.
 */
public final class SkippedData {
  private static final Set<String> MEDIA_AND_PROGRAMS =
      Set.of(
          ("avif bmp gif heic icns ico jpeg jpg png psd svgz tif tiff webp aac avi flac m4a mkv mov"
               + " mp3 mp4 ogg opus wav webm eot otf ttc ttf woff woff2 a class dll dylib exe jar"
               + " jmod lib mo node o obj pdb pyc pyd rlib rmeta so war wasm whl")
              .split(" "));

  /** The first bytes of programs for Linux and macOS, whose names have no extension. */
  private static final Set<String> PROGRAMS = Set.of("7f454c46", "cffaedfe", "cafebabe");

  /** Formats whose first bytes may look like text. */
  private static final Set<String> NEVER_TEXT = Set.of("pdf", "mds", "safetensors");

  /** Text that tools write beside their data. */
  private static final Pattern BY_PRODUCT =
      Pattern.compile(
          ".*\\.(log|ds\\.metadata)|(.*/)?(tokenizer(_config)?\\.json|vocab\\.json|merges\\.txt)");

  private enum Kind {
    TEXT,
    UNREAD_DATA,
    OTHER
  }

  private SkippedData() {}

  /**
   * Checks a folder or zip that is to be read as text, and names the token files that it skips.
   *
   * @throws UnreadableDataException if it has more data that is not read than text
   */
  public static void check(Path path, FileOptions options, Consumer<Notice> notices)
      throws UnreadableDataException {
    try (CorpusStream all = CorpusStream.open(path, options)) {
      if (all.isSingle()) {
        return;
      }
      Charset encoding = TextDecoder.charset(options.encoding());
      long readable = textUpTo(Math.ceilDiv(all.size(), 2), all.files(), encoding);
      if (2 * readable < all.size()) {
        refuseIfLarger(path, all.files(), readable, encoding);
      }
      List<String> strays =
          all.files().stream()
              .filter(file -> TokenFileNames.isNamed(file.name()))
              .filter(file -> kind(file, encoding) == Kind.UNREAD_DATA)
              .map(DocumentCandidate::name)
              .toList();
      if (!strays.isEmpty()) {
        String text = "reading the text, and not " + SplitFiles.listed(strays);
        notices.accept(
            Notice.of(
                Label.FILES, text + "; to train on tokens, give them alone, with --tokenizer"));
      }
    }
  }

  public static boolean hasLessText(List<DocumentCandidate> files, long bytes) {
    return textUpTo(bytes, files, StandardCharsets.UTF_8) < bytes;
  }

  /** The bytes of text in some files, counted only until there are enough. */
  private static long textUpTo(long enough, List<DocumentCandidate> files, Charset encoding) {
    long text = 0;
    for (DocumentCandidate file : largestFirst(files)) {
      // Most folders are decided by their larger files, so the others are not opened.
      if (text >= enough) {
        break;
      }
      text += kind(file, encoding) == Kind.TEXT ? file.size() : 0;
    }
    return text;
  }

  /** Refuses a path if its unreadable files have more bytes than are used. */
  public static void refuseIfLarger(
      Path path, List<DocumentCandidate> files, long used, Charset encoding)
      throws UnreadableDataException {
    List<DocumentCandidate> unread =
        largestFirst(files).stream()
            .filter(file -> kind(file, encoding) == Kind.UNREAD_DATA)
            .toList();
    long bytes = unread.stream().mapToLong(DocumentCandidate::size).sum();
    if (bytes > used) {
      String first = unread.getFirst().name();
      throw new UnreadableDataException(
          path.toString(),
          Texts.format(
              "most of its data would be skipped: %s, with %,d bytes beside %,d that can be read."
                  + " %s %s. To train on the rest alone, move it into a folder of its own",
              SplitFiles.listed(DocumentCandidate.names(unread)),
              bytes,
              used,
              first,
              UnsupportedFormats.reason(first)));
    }
  }

  private static List<DocumentCandidate> largestFirst(List<DocumentCandidate> files) {
    return files.stream()
        .sorted(
            Comparator.comparingLong(DocumentCandidate::size)
                .reversed()
                .thenComparing(DocumentCandidate::name))
        .toList();
  }

  public static boolean isMediaOrProgram(String name) {
    return MEDIA_AND_PROGRAMS.contains(DataFile.extension(name));
  }

  private static Kind kind(DocumentCandidate file, Charset encoding) {
    String name = file.name();
    String extension = DataFile.extension(name);
    if (file.size() == 0
        || isMediaOrProgram(name)
        || FolderLayout.isDescription(name)
        || BY_PRODUCT.matcher(name).matches()) {
      return Kind.OTHER;
    }
    if (DataFile.named(name) != DataFile.TEXT) {
      return Kind.TEXT;
    }
    try (InputStream in = DataFile.unpacked(file.stream(), true)) {
      byte[] head = in.readNBytes(TextDetector.SAMPLE);
      if (PROGRAMS.contains(HexFormat.of().formatHex(head, 0, Math.min(4, head.length)))) {
        return Kind.OTHER;
      }
      return NEVER_TEXT.contains(extension) || TextDecoder.binaryAt(head, encoding) >= 0
          ? Kind.UNREAD_DATA
          : Kind.TEXT;
    } catch (IOException e) {
      return Kind.TEXT; // Reading it will fail in the same way and report it.
    }
  }
}
