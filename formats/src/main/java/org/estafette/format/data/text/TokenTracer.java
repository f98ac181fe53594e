package org.estafette.format.data.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.format.data.token.TokenTrace;
import org.estafette.platform.Sha256;

/** Counts the tokens of each file, and hashes those of each split. */
final class TokenTracer {
  private static final class Tally {
    final long bytes;
    long training;
    long validation;

    Tally(long bytes) {
      this.bytes = bytes;
    }
  }

  private final Map<Path, Tally> files = new LinkedHashMap<>();
  private final MessageDigest training = Sha256.start();
  private final MessageDigest validation = Sha256.start();
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
  private final IntBuffer asTokens = buffer.asIntBuffer();
  private final CRC32C checksum = new CRC32C();

  /** Lists a file in which a document was found, even if none of it is kept. */
  void read(Path file) {
    files.computeIfAbsent(file, _ -> new Tally(file.toFile().length()));
  }

  /**
   * Counts the next tokens. Only their checksums enter the digest, because SHA-256 of all tokens
   * would take longer than reading a text as bytes does.
   */
  void add(Path file, int[] tokens, boolean forTraining) {
    Tally tally = files.computeIfAbsent(file, _ -> new Tally(file.toFile().length()));
    tally.training += forTraining ? tokens.length : 0;
    tally.validation += forTraining ? 0 : tokens.length;
    for (int from = 0; from < tokens.length; from += asTokens.capacity()) {
      int count = Math.min(asTokens.capacity(), tokens.length - from);
      asTokens.put(0, tokens, from, count);
      checksum.reset();
      checksum.update(buffer.array(), 0, count * Integer.BYTES);
      buffer.putInt(0, (int) checksum.getValue()).putInt(Integer.BYTES, count);
      (forTraining ? training : validation).update(buffer.array(), 0, Long.BYTES);
    }
  }

  TokenTrace finish() {
    MessageDigest both = Sha256.start();
    both.update(training.digest());
    both.update(validation.digest());
    return new TokenTrace(
        files.entrySet().stream().map(file -> piece(file.getKey(), file.getValue())).toList(),
        HexFormat.of().formatHex(both.digest()));
  }

  private static CorpusPiece piece(Path file, Tally tally) {
    return new CorpusPiece(file.toString(), 0, tally.bytes, tally.training, tally.validation);
  }
}
