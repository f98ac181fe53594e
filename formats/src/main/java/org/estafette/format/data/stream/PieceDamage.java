package org.estafette.format.data.stream;

import java.util.ArrayList;
import java.util.List;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.Damage.Kind;
import org.estafette.format.data.stream.Damage.Unit;
import org.jspecify.annotations.Nullable;

/** Collects the {@link Damage} of a piece while it is read. */
final class PieceDamage {
  private static final int LONGEST_REASON = 200;

  private final int piece;
  private final int file;
  private final String name;
  private final List<Damage> all = new ArrayList<>();
  private double share;
  private @Nullable UnreadableDataException failure;

  PieceDamage(int piece, int file, String name) {
    this.piece = piece;
    this.file = file;
    this.name = name;
  }

  /**
   * @param share about how much of the piece is lost
   */
  void add(Kind kind, Unit unit, long at, long count, long bytes, double share, String reason) {
    String brief =
        reason.length() > LONGEST_REASON ? reason.substring(0, LONGEST_REASON) + "..." : reason;
    all.add(new Damage(piece, file, name, kind, unit, at, count, bytes, brief));
    this.share += (1 - this.share) * share;
  }

  /** Records a failure that ends the reading of the piece. */
  void add(Unit unit, long at, long bytes, double share, UnreadableDataException failure) {
    add(Kind.UNREADABLE, unit, at, 1, bytes, share, reason(failure));
    refuseWith(failure);
  }

  private static String reason(UnreadableDataException failure) {
    String message = String.valueOf(failure.getMessage());
    int afterFile = message.indexOf(failure.file()) + failure.file().length();
    // The advice is for a file of the wrong kind.
    return message.substring(message.indexOf(": ", afterFile) + 2).replaceFirst("(?s); to .*", "");
  }

  /** Gives {@link #failure} words of its own, such as what to do about files of the wrong kind. */
  void refuseWith(UnreadableDataException failure) {
    this.failure = failure;
  }

  List<Damage> all() {
    return all;
  }

  /** About how much of the piece is lost, from 0 to 1. */
  double share() {
    return share;
  }

  /** The first fault, for a reader that cannot do without the piece. */
  UnreadableDataException failure() {
    if (failure != null) {
      return failure;
    }
    Damage first = all.getFirst();
    return new UnreadableDataException(
        name, "it has " + first.kind().amount(first.count(), first.bytes()) + " " + first.place());
  }
}
