package org.estafette.algorithm.peer.allreduce;

import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.estafette.memory.Float32Vector;

/**
 * What the workers below this one in each slice's tree have said of their parameters in a round. A
 * checksum travels up with the updates, so the owner learns whether any of them differs.
 */
final class Checksums {
  /** Some workers have other values than the rest. */
  static final long DIFFER = -1;

  /** A worker has no values yet. */
  static final long MISSING = -2;

  private final CRC32C crc = new CRC32C();
  private final Map<Integer, Long> heard = new HashMap<>();
  private Position round = Position.NONE;

  long of(Float32Vector window) {
    crc.reset();
    crc.update(window.segment().asByteBuffer());
    return crc.getValue();
  }

  /** Keeps only those of the latest round, which may be one that this worker has not begun. */
  void heard(Position at, int slice, long checksum) {
    if (round.isBefore(at.round())) {
      round = at.round();
      heard.clear();
    }
    if (round.equals(at.round())) {
      heard.merge(slice, checksum, Checksums::both);
    }
  }

  /** Stands for the worker's own checksum and all that it has heard. */
  long with(Position at, int slice, long own) {
    return round.equals(at.round()) ? both(own, heard.getOrDefault(slice, own)) : own;
  }

  private static long both(long one, long other) {
    return one == other ? one : one == MISSING || other == MISSING ? MISSING : DIFFER;
  }
}
