package org.estafette.cli.progress;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.notice.LiveLine;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * The screen of a joining node: that it has joined, its progress, and in the end what it has done.
 * The progress is shown only while the node has workers, so that whatever comes before them, such
 * as a download, has the last line to itself. Thread-safe.
 */
public final class NodeDisplay implements WorkerListener, AutoCloseable {
  private static final long TICK_MILLIS = 250;
  private static final long PLAIN_NANOS = 5_000_000_000L;

  /** How often a log repeats that the node is still waiting. */
  private static final long REMINDER_NANOS = 60_000_000_000L;

  /** Shorter waits are part of every round, and naming them would make the line flicker. */
  private static final long WAIT_NANOS = 1_000_000_000L;

  private final PrintStream out;
  private final @Nullable LiveLine line;
  private final boolean colour;
  private final Detail detail;
  private final LongSupplier nanos;
  private final Map<String, Phase> phases = new HashMap<>();
  private final Set<String> joined = new HashSet<>();

  /** The workers whose latest push was refused for its content. */
  private final Set<PeerId> refused = new HashSet<>();

  /** The workers that it has already reported as unused by the run. */
  private final Set<PeerId> unused = new HashSet<>();

  private final LongWait step;
  private String run = "";
  private NodeTotals totals;
  private long countedAt;

  /** What the worker that is furthest along does, and since when. */
  private Phase phase = Phase.ENDED;

  private long phaseBegan;
  private long printedAt;
  private long printedSteps;
  private long printedWait;
  private boolean closed;
  private boolean toldMethods;

  /** The state of a node that has no workers, and the last one that was printed as a plain line. */
  private String hosting = "";

  private String printedHosting = "";

  /** Prints plain lines if {@code line} is null. */
  NodeDisplay(
      PrintStream out, @Nullable LiveLine line, boolean colour, Detail detail, LongSupplier nanos) {
    this.out = out;
    this.line = line;
    this.colour = colour;
    this.detail = detail;
    this.totals = new NodeTotals(detail);
    this.nanos = nanos;
    this.step = new LongWait(nanos, this::show);
    this.countedAt = nanos.getAsLong();
    this.printedAt = countedAt;
    this.printedWait = countedAt - 1;
  }

  /**
   * In a terminal one line that is updated, otherwise or with {@code plain} a new line every few
   * seconds.
   */
  public static NodeDisplay start(boolean plain, Detail detail) {
    PrintStream out = System.out;
    boolean inPlace = !plain && Platform.current().terminal().isInteractive();
    LiveLine line =
        inPlace
            ? new LiveLine(out, Platform.current().terminal()::columns, System::nanoTime)
            : null;
    NodeDisplay display =
        new NodeDisplay(out, line, ProgressDisplay.hasColours(), detail, System::nanoTime);
    Thread.ofPlatform().name("estafette-progress").daemon().start(display::tickUntilClosed);
    return display;
  }

  private void tickUntilClosed() {
    try {
      while (tick()) {
        Thread.sleep(TICK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public void show(Notice notice) {
    message(notice.indented());
  }

  /** Prints a line that stays, above the progress. */
  public synchronized void message(String text) {
    String plain = PlainText.lines(text); // It may quote the coordinator.
    if (line != null) {
      line.message(plain);
    } else {
      out.println(plain);
      out.flush();
    }
  }

  @Override
  public synchronized void joined(String key, String name, PeerId worker, String route) {
    if (!name.equals(run)) {
      summarize();
      run = name;
    }
    String label = joined.add(key) ? "  joined    " : "  rejoined  ";
    message(label + "run " + name + " as " + worker + ", over " + route);
  }

  @Override
  public synchronized void methods(Supplier<Map<String, String>> facts) {
    if (detail == Detail.VERBOSE && !toldMethods) {
      toldMethods = true;
      facts.get().forEach((label, text) -> message(Texts.format("  %-9s %s", label, text)));
    }
  }

  @Override
  public synchronized void phase(String key, Phase next) {
    long now = count();
    if (next == Phase.ENDED) {
      phases.remove(key);
    } else {
      phases.put(key, next);
    }
    Phase first =
        phases.containsValue(Phase.TRAINING)
            ? Phase.TRAINING
            : phases.values().stream().sorted().findFirst().orElse(Phase.ENDED);
    if (first != phase) {
      phase = first;
      phaseBegan = now;
    }
    if (phase == Phase.ENDED && line != null) {
      line.erase();
    }
  }

  @Override
  public synchronized void trained(int steps, long tokens, double loss, boolean roundOver) {
    count();
    totals.trained(steps, tokens, loss, roundOver);
  }

  @Override
  public synchronized void rewarded(Map<String, Double> figures) {
    totals.rewarded(figures);
  }

  @Override
  public synchronized void answered(PeerId worker, Outcome outcome) {
    if (outcome instanceof Outcome.Applied push) {
      totals.accepted(push);
      if (refused.remove(worker)) {
        message("  accepted  the server takes the pushes of " + worker + " again");
      }
    }
    if (outcome instanceof Outcome.Refused r
        && (r.reason().badTraining()
            || r.reason() == Refusal.WRONG_SHAPE
            || r.reason() == Refusal.QUARANTINED)) {
      totals.refused();
      if (refused.add(worker)) {
        String why = PlainText.line(r.detail(), PlainText.REASON);
        message("  refused   " + worker + ": " + r.reason().sentence() + "; " + why);
        message(
            "            The worker's updates are discarded meanwhile. Check this machine"
                + " and its settings.");
      }
    }
  }

  @Override
  public synchronized void unused(PeerId worker, String why) {
    if (unused.add(worker)) {
      message(
          Texts.format(
              "  unused    the run goes on without %s, because %s",
              worker, PlainText.line(why, PlainText.REASON)));
      message(
          "            Nothing is broken. The worker trains again if it gets faster, or"
              + " if the others leave or slow down.");
    }
  }

  @Override
  public synchronized void exchanged(long sent, long received) {
    totals.exchanged(sent, received);
  }

  @Override
  public synchronized void hosting(String state) {
    hosting = state;
    if (state.isEmpty() && line != null) {
      line.erase();
    }
  }

  private void showHosting() {
    long now = nanos.getAsLong();
    if (line != null) {
      String text = "  " + hosting;
      line.draw(columns -> text.substring(0, Math.clamp(columns, 0, text.length())));
    } else if (now - printedAt >= PLAIN_NANOS && !hosting.equals(printedHosting)) {
      message("  " + hosting);
      printedAt = now;
      printedHosting = hosting;
    }
  }

  /** Adds the time since the last call, if it was spent on rounds, and returns the present. */
  private long count() {
    long now = nanos.getAsLong();
    if (phase == Phase.TRAINING
        || phase == Phase.AWAITING_SERVER
        || phase == Phase.AWAITING_NEIGHBOURS) {
      totals.elapsed((now - countedAt) / 1e9);
    }
    countedAt = now;
    return now;
  }

  /** Shows the progress if that is due; returns false once the display is closed. */
  synchronized boolean tick() {
    step.working(
        totals.steps(), !closed && phase == Phase.TRAINING ? "this machine to finish a step" : "");
    if (!closed && !hosting.isEmpty()) {
      showHosting();
    }
    if (closed || phase == Phase.ENDED) {
      return !closed;
    }
    long now = count();
    String waiting = waiting(now - phaseBegan);
    if (line != null) {
      line.draw(columns -> totals.terminal(waiting, columns, colour));
    } else if (plainLineDue(now)) {
      message(totals.plain(waiting));
      printedAt = now;
      printedSteps = totals.steps();
      printedWait = waiting.isEmpty() ? printedWait : phaseBegan;
    }
    return true;
  }

  private boolean plainLineDue(long now) {
    if (now - printedAt < PLAIN_NANOS) {
      return false;
    }
    boolean waits = phase != Phase.TRAINING && now - phaseBegan >= PLAIN_NANOS;
    boolean remind = phase != Phase.PAUSED && now - printedAt >= REMINDER_NANOS;
    return totals.steps() != printedSteps || (waits && (printedWait != phaseBegan || remind));
  }

  /** What the node has been waiting for; empty if it trains. */
  private String waiting(long since) {
    String what =
        switch (phase) {
          case LOADING -> "loading the model";
          case CONNECTING -> "waiting for the coordinator";
          case AWAITING_MODEL -> "waiting for the model";
          case AWAITING_SERVER -> "waiting for the server's answer";
          case AWAITING_NEIGHBOURS -> "waiting for its neighbours";
          case IDLE -> "waiting for a round";
          case PAUSED -> "the run is paused";
          case TRAINING, ENDED -> "";
        };
    if (what.isEmpty() || since < WAIT_NANOS) {
      return totals.steps() == 0 ? what : "";
    }
    long seconds = since / 1_000_000_000;
    return what + " (" + (seconds < 60 ? seconds + " s" : NumberFormats.duration(seconds)) + ")";
  }

  private void summarize() {
    if (!run.isEmpty()) {
      message(totals.summary());
    }
    totals = new NodeTotals(detail);
    toldMethods = false;
    printedSteps = 0;
    joined.clear();
    refused.clear();
    unused.clear();
  }

  /** Replaces the progress by a summary, if the node has ever joined. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      count();
      if (line != null) {
        line.erase();
      }
      summarize();
    }
  }
}
