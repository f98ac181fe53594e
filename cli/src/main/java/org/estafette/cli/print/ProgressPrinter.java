package org.estafette.cli.print;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.manage.Management;
import org.estafette.actor.server.RunResult;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.RunView;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.run.TrainingOverview;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prints a run's header, events and progress. */
public final class ProgressPrinter {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressPrinter.class);

  private static final double WORTH_A_LINE_SECONDS = 10;

  private ProgressPrinter() {}

  /** Prints the events that a simulated run shows too: faults, validations and notes. */
  public static void showSimulated(ProgressDisplay display, Metric metric) {
    if (metric instanceof Metric.FaultRecord f) {
      display.message(Texts.format("  fault %d %s: %s", f.id(), f.phase(), f.reason()));
    } else if (metric instanceof Metric.RunEvent e && e.kind() == Metric.RunKind.NOTE) {
      EventTopic.shown(e).ifPresent(display::show);
    } else if (metric instanceof Metric.ProgressPoint p
        && p.rewards() != null
        && p.hasValidation()) {
      FineTunePrinter.answers(p.rewards().samples()).forEach(display::message);
    }
  }

  public static void show(ProgressDisplay display, Metric metric) {
    showSimulated(display, metric);
    if (metric instanceof Metric.WorkerEvent e) {
      show(display, e);
    } else if (metric instanceof Metric.RunEvent e
        && EventTopic.of(e).orElse(null) == EventTopic.NOT_JOINED) {
      display.event(EventTopic.NOT_JOINED.notice(e).indented());
    } else if (metric instanceof Metric.RunEvent e && isWorthShowing(e.kind())) {
      display.message("  run " + e.inWords());
    }
  }

  /** The coordinator's own workers are expected, so it is no news that they join. */
  private static void show(ProgressDisplay display, Metric.WorkerEvent e) {
    WorkerMachine machine = e.machine();
    if (machine == null || machine.local()) {
      if (e.kind() != Metric.Kind.JOINED) {
        display.event("  " + e.worker() + " " + e.kind().json() + ": " + e.reason());
      }
      return;
    }
    String what =
        switch (e.kind()) {
          case JOINED -> "joined: " + describe(machine);
          case RESTARTED -> "rejoined: " + describe(machine);
          default -> e.kind().json() + ": " + e.reason();
        };
    display.event("  " + e.worker() + " (" + machine.host() + ") " + what);
  }

  private static String describe(WorkerMachine machine) {
    return machine.hardware()
        + "; over "
        + machine.route()
        + (Boolean.TRUE.equals(machine.ownData()) ? "; its own data" : "; the run's data");
  }

  private static boolean isWorthShowing(Metric.RunKind kind) {
    return switch (kind) {
      case PAUSED, RESUMED, CHANGED, CHECKPOINT_FAILED -> true;
      case CHECKPOINT, STOPPING, MEMBER, NOTE -> false;
    };
  }

  /** Prints the run's data, model, methods and folder. */
  public static void header(
      ProgressDisplay display, RunFolder folder, TrainingOverview overview, Detail detail) {
    header(display, overview, detail);
    lines(overview.facts(), overview.choices()).forEach(line -> LOG.info("{}", line));
    display.message("  run       " + folder.path());
  }

  /** Prints data, model and methods, and why tuning chose them. */
  public static void header(ProgressDisplay display, TrainingOverview overview, Detail detail) {
    List<String> lines =
        detail == Detail.VERBOSE
            ? lines(overview.facts(), overview.choices())
            : lines(overview.mainFacts(), overview.mainChoices());
    lines.forEach(display::message);
  }

  private static List<String> lines(Map<String, String> facts, List<String> choices) {
    List<String> lines = new ArrayList<>();
    facts.forEach((name, fact) -> lines.add(Texts.format("  %-9s %s", name, fact)));
    String label = "  chosen    ";
    for (String choice : choices) {
      lines.add(label + choice);
      label = " ".repeat(label.length());
    }
    return lines;
  }

  /** Prints where the run can be joined and watched. */
  public static void addresses(
      ProgressDisplay display, List<String> join, @Nullable String management, RunConfig config) {
    join.forEach(display::message);
    if (management != null) {
      display.message(
          "  dashboard " + Management.dashboard(management, config.network().management()));
    }
  }

  /**
   * Updates the progress display until the run ends, and says once how long that will take. Time,
   * speed and forecast are those of the run's status, which the dashboard shows too.
   */
  public static RunResult await(
      CompletableFuture<RunResult> result,
      ProgressDisplay display,
      RunMonitor monitor,
      RunView view)
      throws Exception {
    monitor.activity().showOn(display::activity);
    LastShownValidation shown = new LastShownValidation();
    boolean said = false;
    while (true) {
      RunResult ended = null;
      try {
        ended = result.get(500, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // The run goes on.
      }
      RunStatus.Progress progress = view.status().progress();
      Double left = progress.etaSeconds();
      if (!said && left != null && left >= WORTH_A_LINE_SECONDS) {
        said = true;
        String time = NumberFormats.roughDuration(left);
        display.show(
            Notice.of(Label.TIME, "about " + time + " more, at the speed of the last steps"));
      }
      display.target(progress.budgetTokens());
      display.expect(left == null ? OptionalDouble.empty() : OptionalDouble.of(left));
      display.update(
          shown.next(monitor.shown(), progress.trainingSeconds(), progress.tokensPerSecond()));
      if (ended != null) {
        return ended;
      }
    }
  }

  /** Remembers the validation shown last, so that a progress line contains only new ones. */
  public static final class LastShownValidation {
    private RunMonitor.Snapshot.@Nullable Validated validation;

    public Metric.ProgressPoint next(RunMonitor.Snapshot now, double at, double tokensPerSecond) {
      boolean isNew = !now.validated().equals(validation);
      validation = now.validated();
      return now.point(at, tokensPerSecond, isNew);
    }
  }
}
