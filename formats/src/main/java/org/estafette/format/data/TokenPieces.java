package org.estafette.format.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.estafette.platform.Platform;

/** Ranges of the token files on a disk. */
final class TokenPieces implements Pieces {
  private final List<Path> paths;
  private final List<RangeFile> files = new ArrayList<>();
  private final List<TokenFile> opened = new ArrayList<>();
  private final long pieceBytes;

  /**
   * @param root the folder or file that the user has named
   */
  TokenPieces(Path root, List<Path> paths, int vocabulary) throws IOException {
    this.paths = paths;
    for (Path path : paths) {
      String name =
          path.equals(root)
              ? CorpusReader.fileName(path)
              : Platform.current().fileNames().withSlashes(root.relativize(path));
      files.add(
          RangeFile.onDisk(
              path, name, Files.size(path), path.toFile().lastModified(), DataFile.TEXT));
      opened.add(TokenFile.open(path, vocabulary));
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
    return opened.get(file).count() * piece / count(file);
  }

  @Override
  public OptionalLong tokens(int file, int piece) {
    return OptionalLong.of(start(file, piece + 1) - start(file, piece));
  }

  @Override
  public void read(int file, int piece, Sink into) throws IOException {
    var _ = files.get(file).read(0, 1); // A mapping would not say that its file is gone.
    int[] tokens = new int[(int) tokens(file, piece).orElseThrow()];
    try {
      opened.get(file).tokens().copy(start(file, piece), tokens.length, tokens, 0);
    } catch (InternalError e) {
      throw new RangeFile.Outage(paths.get(file) + " cannot be read", e);
    }
    into.add(tokens);
  }

  @Override
  public boolean holdChats() {
    return false;
  }
}
