package org.estafette.format.data.stream;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.Damage.Kind;
import org.estafette.format.data.stream.Damage.Unit;
import org.estafette.format.data.token.TokenFile;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/** Ranges of the token files on a disk. */
final class TokenPieces implements Pieces {
  private final List<Path> paths;
  private final List<RangeFile> files = new ArrayList<>();
  private final Map<Integer, TokenFile> opened = new HashMap<>();

  /** The files that are cut off or have no tokens at all. */
  private final SortedMap<Integer, UnreadableDataException> refused = new TreeMap<>();

  private final int vocabulary;
  private final long pieceBytes;

  /**
   * @param root the folder or file that the user has named
   */
  TokenPieces(Path root, List<Path> paths, int vocabulary) throws IOException {
    this.paths = paths;
    this.vocabulary = vocabulary;
    for (Path path : paths) {
      String name =
          path.equals(root)
              ? DataPaths.fileName(path)
              : Platform.current().fileNames().withSlashes(root.relativize(path));
      files.add(
          RangeFile.onDisk(
              path, name, Files.size(path), path.toFile().lastModified(), DataFile.TEXT));
      try {
        opened.put(files.size() - 1, TokenFile.open(path, vocabulary));
      } catch (UnreadableDataException e) {
        // A file that cannot be opened now may be sound, and must not change the blocks.
        if (e.getCause() != null) {
          throw e;
        }
        refused.put(files.size() - 1, e);
      }
    }
    if (refused.size() > opened.size()) {
      throw Objects.requireNonNull(refused.firstEntry()).getValue();
    }
    this.pieceBytes = Pieces.bytesFor(files);
  }

  @Override
  public List<RangeFile> files() {
    return files;
  }

  @Override
  public int count(int file) {
    return (int) Math.max(1, Math.ceilDiv(files.get(file).size(), pieceBytes));
  }

  private long start(int file, int piece) {
    TokenFile known = opened.get(file);
    return known == null ? 0 : known.count() * piece / count(file);
  }

  @Override
  public OptionalLong tokens(int file, int piece) {
    return OptionalLong.of(start(file, piece + 1) - start(file, piece));
  }

  @Override
  public void read(int file, int piece, Sink into, PieceDamage damage) throws IOException {
    TokenFile known = opened.get(file);
    if (known == null) {
      long size = files.get(file).size();
      long from = size * piece / count(file);
      long bytes = size * (piece + 1) / count(file) - from;
      damage.add(Unit.PIECE, from, bytes, 1, Objects.requireNonNull(refused.get(file)));
      return;
    }
    var _ = files.get(file).read(0, 1); // A mapping would not say that its file is gone.
    int[] tokens = new int[(int) tokens(file, piece).orElseThrow()];
    try {
      known.tokens().copy(start(file, piece), tokens.length, tokens, 0);
    } catch (InternalError e) {
      throw new RangeFile.Outage(paths.get(file) + " cannot be read", e);
    }
    try {
      into.add(sound(tokens, known, start(file, piece), damage));
    } catch (Enough e) {
      // The sink has all that it wants.
    }
  }

  /** Garbage is often within the vocabulary, so all between two foreign tokens goes with them. */
  private int[] sound(int[] tokens, TokenFile file, long start, PieceDamage damage) {
    int from = -1;
    int to = 0;
    for (int i = 0; i < tokens.length; i++) {
      if (tokens[i] < 0 || tokens[i] >= vocabulary) {
        from = from < 0 ? i : from;
        to = i + 1;
      }
    }
    if (from < 0) {
      return tokens;
    }
    int lost = to - from;
    long at = file.header() + (start + from) * file.type().width();
    String found = "it has the token " + file.get(start + from) + " at index " + (start + from);
    String reason = found + ", expected 0 to " + (vocabulary - 1);
    long bytes = (long) lost * file.type().width();
    damage.add(Kind.TOKENS, Unit.BYTE, at, lost, bytes, (double) lost / tokens.length, reason);
    damage.refuseWith(
        new UnreadableDataException(
            file.path().toString(),
            at,
            Texts.format(
                "%s (expected 0 to %s), and more such tokens all over: give the tokenizer that"
                    + " produced the data with --tokenizer",
                found, vocabulary - 1),
            null));
    int[] rest = Arrays.copyOf(tokens, tokens.length - lost);
    System.arraycopy(tokens, to, rest, from, tokens.length - to);
    return rest;
  }

  @Override
  public boolean holdChats() {
    return false;
  }
}
