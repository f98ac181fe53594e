package org.estafette.training.record;

import java.util.List;
import org.estafette.cache.Sizes;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/** The columns that describe a worker's machine and link, in the report and in the terminal. */
public final class MachineColumns {
  /** The heads: first those of {@link #TEXTS} columns of text, then those of numbers. */
  public static final List<String> HEADS =
      List.of(
          "worker", "host", "hardware", "route", "data", "codec", "round trip", "sent", "received");

  /** The number of leading columns that hold text. */
  public static final int TEXTS = 6;

  private static final String UNKNOWN = "–";

  private MachineColumns() {}

  /** A cell of plain text for each head. */
  public static List<String> row(String worker, WorkerMachine machine, @Nullable WorkerLink link) {
    Double roundTrip = link == null ? null : link.roundTripSeconds();
    return List.of(
        worker,
        text(machine.host()),
        text(machine.hardware()),
        text(machine.route()),
        machine.data(),
        text(link == null ? null : link.codec()),
        roundTrip == null ? UNKNOWN : NumberFormats.milliseconds(roundTrip),
        link == null ? UNKNOWN : Sizes.bytes(link.sentBytes()),
        link == null ? UNKNOWN : Sizes.bytes(link.receivedBytes()));
  }

  private static String text(@Nullable String text) {
    String plain = PlainText.line(text, PlainText.REASON);
    return plain.isEmpty() ? UNKNOWN : plain;
  }
}
