package org.estafette.cli.progress;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Outcome;
import org.estafette.cache.Sizes;
import org.estafette.cli.progress.ProgressLine.Piece;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Texts;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardText;

/** What all workers of a node have done in one run, and how that is worded. */
final class NodeTotals {
  private final Detail detail;
  private long rounds;
  private long refused;
  private long accepted;
  private long staleness;
  private long mostStaleness;
  private long steps;
  private long tokens;
  private double loss = Double.NaN;
  private long sent;
  private long received;
  private double seconds;
  private double tokensPerSecond;

  /** Empty unless the run learns from rewards. */
  private Map<String, Double> rewards = Map.of();

  NodeTotals(Detail detail) {
    this.detail = detail;
  }

  /** Adds time in which the node took part in rounds. */
  void elapsed(double more) {
    seconds += more;
  }

  void trained(int moreSteps, long moreTokens, double meanLoss, boolean roundOver) {
    rounds += roundOver ? 1 : 0;
    steps += moreSteps;
    tokens += moreTokens;
    // A round that has not told its loss yet leaves that of the round before on the screen.
    loss = !Double.isNaN(meanLoss) || (roundOver && moreSteps > 0) ? meanLoss : loss;
    tokensPerSecond = seconds > 0 ? tokens / seconds : 0;
  }

  void rewarded(Map<String, Double> figures) {
    rewards = figures;
  }

  void accepted(Outcome.Applied push) {
    accepted++;
    staleness += push.staleness();
    mostStaleness = Math.max(mostStaleness, push.staleness());
  }

  /** The server has refused a round for its content. */
  void refused() {
    refused++;
  }

  void exchanged(long moreSent, long moreReceived) {
    sent += moreSent;
    received += moreReceived;
  }

  long steps() {
    return steps;
  }

  /** The line for a terminal. {@code waiting} is what the node waits for; empty if it trains. */
  String terminal(String waiting, int columns, boolean colour) {
    List<Piece> pieces = new ArrayList<>();
    if (steps > 0) {
      pieces.add(new Piece(Phrases.count(rounds, "round"), 4, ""));
      pieces.add(new Piece(Phrases.count(steps, "step"), 5, ""));
      if (rewards.isEmpty()) {
        pieces.add(new Piece("loss " + NumberFormats.loss(loss), 6, "1"));
        pieces.add(new Piece(NumberFormats.count(tokensPerSecond) + " tok/s", 3, ""));
      } else {
        pieces.addAll(ProgressLine.ofRewards(rewards));
      }
      pieces.add(new Piece(bytes(), 2, ""));
    }
    if (showsPushes()) {
      pieces.add(new Piece(NumberFormats.count(accepted) + " pushes", 4, ""));
      pieces.add(new Piece(ProgressLine.briefStaleness(meanStaleness(), mostStaleness), 4, ""));
    }
    if (refused > 0) {
      pieces.add(new Piece(refused + " refused", 7, "33"));
    }
    if (!waiting.isEmpty() || steps == 0) {
      String text = waiting.isEmpty() ? "training" : waiting;
      pieces.add(new Piece(text.substring(0, Math.clamp(columns - 2L, 0, text.length())), 7, "36"));
    }
    return "  " + ProgressLine.fitted(pieces, columns - 2, colour);
  }

  /** The line for a log. */
  String plain(String waiting) {
    return Texts.format(
        "%9s  rounds %,d  steps %,d%s  sent %s  received %s%s%s%s",
        NumberFormats.duration(seconds),
        rounds,
        steps,
        steps == 0 ? "" : "  " + figures(),
        Sizes.bytes(sent),
        Sizes.bytes(received),
        showsPushes() ? pushes() : "",
        refused == 0 ? "" : "  refused " + refused,
        waiting.isEmpty() ? "" : "  " + waiting);
  }

  /** Without a server, nothing is pushed. */
  private boolean showsPushes() {
    return detail == Detail.VERBOSE && accepted > 0;
  }

  private String pushes() {
    return Texts.format("  pushes %,d accepted", accepted)
        + ProgressLine.staleness(meanStaleness(), mostStaleness);
  }

  private double meanStaleness() {
    return (double) staleness / accepted;
  }

  private String figures() {
    return rewards.isEmpty()
        ? "loss " + NumberFormats.loss(loss) + "  tokens/s " + NumberFormats.count(tokensPerSecond)
        : RewardText.line(rewards, "  ");
  }

  String summary() {
    return Texts.format(
        "  trained   %s, %s%s in %s; sent %s, received %s%s",
        Phrases.count(rounds, "round"),
        Phrases.count(steps, "step"),
        rewards.isEmpty() ? " and " + NumberFormats.count(tokens) + " tokens" : "",
        NumberFormats.duration(seconds),
        Sizes.bytes(sent),
        Sizes.bytes(received),
        refused == 0 ? "" : "; the server refused " + Phrases.count(refused, "round"));
  }

  private String bytes() {
    return Sizes.bytes(sent) + " up, " + Sizes.bytes(received) + " down";
  }
}
