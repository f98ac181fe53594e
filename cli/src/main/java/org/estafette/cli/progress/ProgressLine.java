package org.estafette.cli.progress;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardText;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.summary.BytesPerToken;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Pushes;

/**
 * Formats a run's progress line, as pure functions. In a terminal the line fits the width: the
 * least important pieces are omitted first, the loss and the remaining time last.
 */
final class ProgressLine {
  private static final int LONGEST_BAR = 30;
  private static final int SHORTEST_BAR = 8;
  private static final String GAP = "  ";

  /** Pieces with a lower rank are omitted to make room for the bar. */
  private static final int BAR_RANK = 4;

  /**
   * How a line is drawn.
   *
   * @param unicode whether the terminal's encoding has block characters
   * @param colour whether escape sequences for colours may be used
   */
  record Style(boolean unicode, boolean colour) {}

  /** A piece of the line; pieces with the lowest rank are omitted first. */
  record Piece(String text, int rank, String colour) {
    int width() {
      return text.codePointCount(0, text.length());
    }
  }

  private ProgressLine() {}

  /** The line for a terminal with that many columns. */
  static String terminal(ProgressView view, Detail detail, int columns, Style style) {
    List<Piece> pieces = pieces(view, detail);
    boolean bar = !Double.isNaN(view.fraction());
    while (pieces.size() > 1) {
      Piece lowest = pieces.stream().min(Comparator.comparingInt(Piece::rank)).orElseThrow();
      int needed = bar && lowest.rank() < BAR_RANK ? SHORTEST_BAR + GAP.length() : 0;
      if (width(pieces) + needed <= columns) {
        break;
      }
      pieces.remove(lowest);
    }
    int free = Math.min(LONGEST_BAR, columns - width(pieces) - GAP.length());
    StringBuilder line = new StringBuilder();
    if (bar && free >= SHORTEST_BAR) {
      line.append(drawBar(view.fraction(), free, style)).append(GAP);
    }
    return line.append(joined(pieces, style.colour())).toString();
  }

  /** The most important pieces that fit into that many columns; at least one. */
  static String fitted(List<Piece> all, int columns, boolean colour) {
    List<Piece> pieces = new ArrayList<>(all);
    while (pieces.size() > 1 && width(pieces) > columns) {
      pieces.remove(Collections.min(pieces, Comparator.comparingInt(Piece::rank)));
    }
    return joined(pieces, colour);
  }

  private static String joined(List<Piece> pieces, boolean colour) {
    return pieces.stream().map(piece -> coloured(piece, colour)).collect(Collectors.joining(GAP));
  }

  /** The line for a log: labels before numbers, columns of nearly constant width. */
  static String plain(ProgressView view, Detail detail) {
    var point = view.point();
    StringBuilder line = new StringBuilder();
    line.append(Texts.format("%9s", NumberFormats.duration(point.seconds())));
    if (!Double.isNaN(view.fraction())) {
      line.append(Texts.format("  %5.1f %%", 100 * view.fraction()));
    }
    line.append("  steps ").append(steps(point));
    if (point.rewards() == null) {
      appendLosses(line, view);
    } else {
      line.append("  answers ").append(NumberFormats.count(point.rewards().answers()));
      line.append(GAP).append(RewardText.line(point.figures(), GAP));
      line.append("  held-out ").append(RewardText.score(view.heldOut()));
      line.append(Texts.format("  answers/s %.1f", point.throughput()));
    }
    line.append("  workers ").append(point.workers());
    if (detail == Detail.VERBOSE) {
      appendUpdates(line, point);
    } else if (point.pushes().refusals() > 0) {
      line.append("  refused ").append(NumberFormats.count(point.pushes().refusals()));
    }
    words(Place.PROGRESS, point.extras()).forEach(text -> line.append(GAP).append(text));
    if (!Double.isNaN(view.etaSeconds())) {
      line.append("  ETA ").append(NumberFormats.duration(view.etaSeconds()));
    }
    return line.toString();
  }

  private static void appendUpdates(StringBuilder line, Metric.ProgressPoint point) {
    Exchanges exchanges = point.exchanges();
    if (exchanges != null) {
      line.append("  consensus ").append(distance(exchanges));
      line.append("  rounds ").append(point.pushes().accepted());
      line.append("  messages ").append(exchanges.fresh()).append(" fresh, ");
      line.append(exchanges.held()).append(" held, ");
      line.append(exchanges.superseded()).append(" superseded, ");
      line.append(point.pushes().refusals()).append(" refused");
    } else if (!isAlone(point)) {
      line.append("  pushes ").append(point.pushes().accepted()).append(" accepted, ");
      line.append(point.pushes().merged()).append(" merged, ");
      line.append(point.pushes().refusals()).append(" refused");
      line.append(staleness(point.staleness().mean(), point.staleness().max()));
      BytesPerToken bytes = point.pushes().bytesPerToken();
      if (bytes != null && point.rewards() == null) {
        line.append("  bytes/token ").append(NumberFormats.count(bytes.pushes())).append(" up, ");
        line.append(NumberFormats.count(bytes.answers())).append(" down");
      }
    }
  }

  private static List<Piece> pieces(ProgressView view, Detail detail) {
    var point = view.point();
    List<Piece> pieces = new ArrayList<>();
    if (!Double.isNaN(view.fraction())) {
      pieces.add(new Piece(Texts.format("%3.0f %%", 100 * view.fraction()), 7, ""));
    }
    pieces.add(new Piece("step " + steps(point), 5, ""));
    if (point.rewards() == null) {
      addLosses(pieces, view);
    } else {
      pieces.add(new Piece(NumberFormats.count(point.rewards().answers()) + " answers", 4, ""));
      pieces.addAll(ofRewards(point.figures()));
      if (view.heldOut() != null) {
        pieces.add(new Piece("held-out " + RewardText.score(view.heldOut()), 8, "1"));
      }
    }
    if (detail == Detail.VERBOSE) {
      addUpdates(pieces, point);
    } else if (point.pushes().refusals() > 0) {
      pieces.add(new Piece(NumberFormats.count(point.pushes().refusals()) + " refused", 6, "33"));
    }
    words(Place.TERMINAL, point.extras()).forEach(text -> pieces.add(new Piece(text, 6, "")));
    pieces.add(new Piece(point.workers() + (point.workers() == 1 ? " worker" : " workers"), 1, ""));
    if (!Double.isNaN(view.etaSeconds())) {
      pieces.add(new Piece("ETA " + clock(view.etaSeconds()), 6, "36"));
    }
    return pieces;
  }

  private static void addUpdates(List<Piece> pieces, Metric.ProgressPoint point) {
    Exchanges exchanges = point.exchanges();
    if (exchanges != null) {
      pieces.add(new Piece("consensus " + distance(exchanges), 6, ""));
      pieces.add(new Piece(NumberFormats.count(point.pushes().accepted()) + " rounds", 2, ""));
      if (exchanges.held() > 0) {
        pieces.add(new Piece(NumberFormats.count(exchanges.held()) + " held", 2, ""));
      }
    } else if (!isAlone(point)) {
      pieces.add(new Piece(pushes(point.pushes()), point.rewards() == null ? 4 : 3, ""));
      pieces.add(
          new Piece(briefStaleness(point.staleness().mean(), point.staleness().max()), 2, ""));
      BytesPerToken bytes = point.pushes().bytesPerToken();
      if (bytes != null && point.rewards() == null) {
        String both = NumberFormats.count(bytes.pushes() + bytes.answers());
        pieces.add(new Piece(both + " B/token", 2, ""));
      }
    }
  }

  /** With rewards, the line needs its room for better things than a lone worker's pushes. */
  private static boolean isAlone(Metric.ProgressPoint point) {
    return point.rewards() != null
        && point.workers() <= 1
        && point.staleness().max() == 0
        && point.pushes().refusals() == 0;
  }

  private static void appendLosses(StringBuilder line, ProgressView view) {
    var point = view.point();
    line.append("  tokens ").append(NumberFormats.count(point.tokens()));
    line.append("  loss ").append(NumberFormats.loss(point.trainLoss()));
    line.append("  validation ").append(NumberFormats.loss(view.validationLoss()));
    if (view.validationAccuracy() != null) {
      line.append("  accuracy ").append(NumberFormats.percent(view.validationAccuracy()));
    }
    words(Place.PROGRESS_SCORES, view.validatedExtras())
        .forEach(text -> line.append(GAP).append(text));
    line.append("  tokens/s ").append(NumberFormats.count(point.tokensPerSecond()));
  }

  private static void addLosses(List<Piece> pieces, ProgressView view) {
    var point = view.point();
    String of = view.targetTokens() > 0 ? "/" + NumberFormats.count(view.targetTokens()) : "";
    pieces.add(new Piece(NumberFormats.count(point.tokens()) + of + " tokens", 3, ""));
    pieces.add(new Piece("loss " + NumberFormats.loss(point.trainLoss()), 9, "1"));
    if (view.validationLoss() != null) {
      pieces.add(new Piece("val " + NumberFormats.loss(view.validationLoss()), 8, "1"));
    }
    if (view.validationAccuracy() != null) {
      pieces.add(new Piece("acc " + NumberFormats.percent(view.validationAccuracy()), 8, "1"));
    }
    words(Place.PROGRESS_SCORES, view.validatedExtras())
        .forEach(text -> pieces.add(new Piece(text, 8, "1")));
    pieces.add(new Piece(NumberFormats.count(point.tokensPerSecond()) + " tok/s", 5, ""));
  }

  private static Stream<String> words(Place place, Map<String, Object> extras) {
    return Extras.lines(place, extras).stream().map(line -> line.label() + " " + line.text());
  }

  /** The pieces for the figures of a run with rewards. */
  static List<Piece> ofRewards(Map<String, Double> figures) {
    return RewardText.of(figures).stream()
        .map(figure ->
            switch (figure.name()) {
              case RewardFigures.REWARD -> new Piece(figure.toString(), 9, "1");
              case RewardFigures.ENTROPY -> new Piece(figure.toString(), 6, "");
              case RewardFigures.FAILED -> new Piece(figure.toString(), 7, "33");
              default -> new Piece(figure.toString(), 5, "");
            })
        .toList();
  }

  static String staleness(double mean, long most) {
    return Texts.format("  staleness %.2f mean, %d max", mean, most);
  }

  static String briefStaleness(double mean, long most) {
    return Texts.format("stale %.1f/%d", mean, most);
  }

  /** Not rounded, so that each step shows. */
  private static String steps(Metric.ProgressPoint point) {
    return Texts.format("%,d", point.localSteps());
  }

  private static String distance(Exchanges exchanges) {
    return exchanges.consensus() == null ? "–" : Texts.format("%.3g", exchanges.consensus());
  }

  private static String pushes(Pushes pushes) {
    String applied = NumberFormats.count(pushes.accepted() + pushes.merged()) + " pushes";
    return pushes.refusals() == 0
        ? applied
        : applied + " (" + NumberFormats.count(pushes.refusals()) + " refused)";
  }

  private static String drawBar(double fraction, int width, Style style) {
    StringBuilder bar = new StringBuilder();
    if (style.unicode()) {
      int eighths = (int) Math.round(fraction * width * 8);
      int full = eighths / 8;
      bar.append("█".repeat(full));
      if (eighths % 8 > 0) {
        bar.append((char) ('█' + (8 - eighths % 8)));
      }
      bar.append("░".repeat(width - bar.length()));
    } else {
      int full = (int) Math.round(fraction * width);
      bar.append("#".repeat(full)).append(".".repeat(width - full));
    }
    return style.colour() ? "\u001b[34m" + bar + "\u001b[0m" : bar.toString();
  }

  private static String coloured(Piece piece, boolean colour) {
    return colour && !piece.colour().isEmpty()
        ? "\u001b[" + piece.colour() + "m" + piece.text() + "\u001b[0m"
        : piece.text();
  }

  private static int width(List<Piece> pieces) {
    return pieces.stream().mapToInt(Piece::width).sum() + GAP.length() * (pieces.size() - 1);
  }

  /** Formats a duration: 0:34, 12:05, 3:02:10. */
  private static String clock(double seconds) {
    long s = Math.round(Math.min(seconds, 1e9));
    return s < 3600
        ? Texts.format("%d:%02d", s / 60, s % 60)
        : Texts.format("%d:%02d:%02d", s / 3600, s / 60 % 60, s % 60);
  }
}
