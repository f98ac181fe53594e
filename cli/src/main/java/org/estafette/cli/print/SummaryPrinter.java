package org.estafette.cli.print;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.Rollback;
import org.estafette.cli.progress.Detail;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.gguf.GgufModel;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StrategyWords;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardText;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.ShareText;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.summary.AnswerShares;
import org.estafette.training.record.summary.BytesPerToken;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.WorkerDoubt;
import org.estafette.training.record.summary.WorkerLosses;
import org.jspecify.annotations.Nullable;

/** Prints the end of a run: its results, where they are, and what can be done with them. */
public final class SummaryPrinter {
  private static final int LISTED_WORKERS = 8;

  private SummaryPrinter() {}

  public static void print(
      PrintStream out,
      Detail detail,
      RunFolder folder,
      RunConfig config,
      Summary s,
      @Nullable Path checkpoint) {
    out.println();
    headline(out, detail == Detail.VERBOSE ? StrategyWords.of(s.strategy()) + ":" : "trained  ", s);
    extras(out, Place.SUMMARY_SCORES, s);
    s.sourceLosses()
        .forEach((source, loss) ->
            out.println(
                "  source    validation "
                    + validation(loss, null)
                    + " on "
                    + VisibleText.of(source)));
    Exchanges e = s.exchanges();
    if (detail == Detail.USUAL) {
      refusals(out, s);
    } else if (e == null) {
      pushes(out, config, s);
    } else {
      exchanges(out, s, e);
    }
    if (e != null && e.repairs() > 0) {
      out.println("  repairs   " + e.repairs() + " (the graph was rewired around a lost worker)");
    }
    shares(out, s);

    fairness(out, s);
    extras(out, Place.SUMMARY, s);
    if (s.workerRestarts() > 0) {
      out.printf(
          Locale.ROOT,
          "  restarts  %d (a lost worker costs its round; see report.html)%n",
          s.workerRestarts());
    }
    if (s.wasted() != null) {
      out.println(
          Texts.format(
              "  wasted    %d local steps (%,d tokens) in abandoned rounds",
              s.wasted().steps(), s.wasted().tokens()));
    }

    for (WorkerDoubt doubt : s.doubts().stream().limit(LISTED_WORKERS).toList()) {
      out.println("  doubt     " + doubt.finding());
      out.println("            " + doubt.advice(folder.path().toString()));
    }
    if (s.doubts().size() > LISTED_WORKERS) {
      out.println(
          "  doubt     and " + (s.doubts().size() - LISTED_WORKERS) + " more; the report has all");
    }
    FineTuneResult fineTune = s.fineTune();
    if (fineTune != null) {
      FineTunePrinter.print(out, fineTune);
    }
    Verdict verdict = Objects.requireNonNull(s.verdict());
    FineTunePrinter.warnings(out, verdict.warnings());
    out.println("  report    " + folder.report());
    if (checkpoint == null) {
      return;
    }
    out.println("  model     " + checkpoint);
    FineTuneResult.Best best =
        fineTune == null || verdict.recommended() == Verdict.Recommended.NONE
            ? null
            : fineTune.best();
    if (best != null && best.score() != null) {
      out.printf(
          Locale.ROOT,
          "  best      %s (held-out score %s, after %.0f %% of the training)%n",
          folder.path().resolve(best.checkpoint()),
          RewardText.score(best.score()),
          100.0 * best.tokens() / Math.max(1, s.tokens()));
    } else if (best != null) {
      out.printf(
          Locale.ROOT,
          "  best      %s (validation loss %.3f%s, after %,d tokens)%n",
          folder.path().resolve(best.checkpoint()),
          best.loss(),
          best.estimated() ? " on a worker's copy" : "",
          best.tokens());
    } else if (verdict.recommended() == Verdict.Recommended.BEST) {
      out.println("  best      " + bestCheckpoint(folder));
    }
    if (ModelFolder.is(checkpoint) && verdict.recommended() != Verdict.Recommended.NONE) {
      Path model = verdict.recommended() == Verdict.Recommended.BEST ? folder.best() : checkpoint;
      nextCommands(out, config, model, checkpoint, fineTune != null && fineTune.chat());
    }
  }

  /** Other programs cannot open the folder {@code best}, but the checkpoint in it. */
  private static Path bestCheckpoint(RunFolder folder) {
    try {
      return CheckpointLocator.store(folder.best()).list().stream()
          .findFirst()
          .orElse(folder.best());
    } catch (IOException e) {
      return folder.best();
    }
  }

  private static void headline(PrintStream out, String label, Summary s) {
    FineTuneResult.Rewards rewards = s.fineTune() == null ? null : s.fineTune().rewards();
    if (rewards != null) {
      out.println(
          Texts.format(
              "  %s %,d answers in %.0f s; in the last steps %s",
              label, rewards.answers(), s.seconds(), RewardText.line(rewards.figures(), ", ")));
      return;
    }
    out.printf(
        Locale.ROOT,
        "  %s %,d tokens in %.0f s (%,.0f tokens/s), loss %s, validation %s%n",
        label,
        s.tokens(),
        s.seconds(),
        s.tokensPerSecond(),
        Double.isNaN(s.finalLoss()) ? "not measured" : Texts.format("%.3f", s.finalLoss()),
        validation(s.validationLoss(), s.validationAccuracy()));
  }

  private static void nextCommands(
      PrintStream out, RunConfig config, Path model, Path checkpoint, boolean chat) {
    String path = quoted(model.toString());
    if (chat) {
      out.println("  chat      " + command() + " generate " + path + " --chat");
      String target =
          needsConverter(config, checkpoint) ? " my-model" : " my-model.gguf --dtype q8_0";
      String options =
          Extensions.all(PlanExtension.class).stream()
              .flatMap(extension -> extension.exportOptions(config).stream())
              .map(option -> " " + option)
              .collect(Collectors.joining());
      out.println("  export    " + command() + " checkpoint export " + path + target + options);
    } else {
      String prompt = config.data().path().isEmpty() ? "public class " : "The ";
      out.println(
          "  sample    " + command() + " generate " + path + " --prompt \"" + prompt + "\"");
    }
  }

  private static boolean needsConverter(RunConfig config, Path checkpoint) {
    String architecture = BaseSettings.architecture(config);
    try {
      return !architecture.isEmpty()
          && ModelArchitecture.parse(architecture).whyNotBuiltIn().isPresent()
          && GgufModel.needsConverter(ModelFolder.open(checkpoint));
    } catch (IOException e) {
      return true; // Every model can become a folder.
    }
  }

  /** Prints the command that resumes a run that ended early. A job needs none. */
  public static void resumption(PrintStream out, String arguments) {
    if (!arguments.isEmpty()) {
      out.println("  resume    " + command() + " " + arguments);
    }
  }

  /** The arguments of the resume command, for a shell, with the options that must be repeated. */
  public static String resumeArguments(RunFolder folder, List<String> repeated) {
    return forShell(
        Stream.concat(
                Stream.of("train", "--resume", "--out", folder.path().toString()),
                repeated.stream())
            .toList());
  }

  /** Joins words, and quotes those that need it. */
  public static String forShell(List<String> words) {
    return words.stream().map(SummaryPrinter::quoted).collect(Collectors.joining(" "));
  }

  /**
   * The lines with the command that goes back to a run's last healthy checkpoint.
   *
   * @param repeated {@code TrainCommand.repeated}, for a shell
   */
  public static List<String> rollback(Rollback back, String repeated) {
    return List.of(
        ("  go back   " + command() + " " + forShell(back.arguments()) + " " + repeated)
            .stripTrailing(),
        "            This continues a copy of the run from its last healthy checkpoint. "
            + back.settings());
  }

  private static void shares(PrintStream out, Summary s) {
    FineTuneResult.Rewards rewards = s.fineTune() == null ? null : s.fineTune().rewards();
    AnswerShares shares = rewards == null ? null : rewards.shares();
    if (rewards == null || shares == null || shares.machines().size() < 2) {
      sharesOfSteps(out, s);
      return;
    }
    long counted = shares.machines().stream().mapToLong(AnswerShares.Machine::answers).sum();
    String whole =
        counted < rewards.answers()
            ? "the last " + NumberFormats.count(counted) + " answers"
            : "the answers";
    out.println(Notice.of(Label.MACHINES, ShareText.lines(shares, whole)).aligned().indented());
  }

  /** Prints each worker's share of the samples; of many workers, the largest and the smallest. */
  private static void sharesOfSteps(PrintStream out, Summary s) {
    List<Map.Entry<String, Double>> each = new ArrayList<>();
    s.workerSteps()
        .forEach((worker, steps) ->
            each.add(Map.entry(worker, s.workerBatches().getOrDefault(worker, (double) steps))));
    double batches = each.stream().mapToDouble(Map.Entry::getValue).sum();
    long all = s.workerSteps().values().stream().mapToLong(Long::longValue).sum();
    if (each.size() < 2 || all == 0) {
      return;
    }
    boolean many = each.size() > LISTED_WORKERS;
    if (many) {
      each.sort(Map.Entry.comparingByValue());
      each.subList(1, each.size() - 1).clear();
    }
    Long steps = s.steps();
    out.println(
        each.stream()
            .map(w -> w.getKey() + " " + NumberFormats.percent(w.getValue() / batches))
            .collect(
                Collectors.joining(
                    many ? " … " : ", ",
                    "  steps     ",
                    steps != null && all < steps ? Texts.format(" of the last %,d", all) : "")));
  }

  private static void fairness(PrintStream out, Summary s) {
    WorkerLosses losses = s.workerLosses();
    if (losses != null && losses.each().size() > 1) {
      out.println(
          Texts.format(
              "  workers   training loss %.3f … %.3f, highest on %s",
              losses.best(), losses.worstLoss(), losses.worst()));
    }
  }

  private static void extras(PrintStream out, Place place, Summary s) {
    Extras.lines(place, s.extras())
        .forEach(line -> out.printf(Locale.ROOT, "  %-9s %s%n", line.label(), line.text()));
  }

  private static void refusals(PrintStream out, Summary s) {
    if (s.pushes().refusals() > 0) {
      out.println(
          Texts.format(
              "  refused   %,d of the updates%s; docs/troubleshooting.md explains each reason",
              s.pushes().refusals(), reasons(s)));
    }
  }

  private static String reasons(Summary s) {
    Map<String, Long> refused = s.pushes().refused();
    return refused.isEmpty() ? "" : " (" + NumberFormats.counts(refused) + ")";
  }

  private static void pushes(PrintStream out, RunConfig config, Summary s) {
    out.printf(
        Locale.ROOT,
        "  pushes    %d accepted, %d merged, %d refused%s; staleness %.2f mean, %d max%s%n",
        s.pushes().accepted(),
        s.pushes().merged(),
        s.pushes().refusals(),
        reasons(s),
        s.staleness().mean(),
        s.staleness().max(),
        ConfiguredMethods.gainText(config, s.gain()).map(gain -> "; " + gain).orElse(""));
    BytesPerToken bytes = s.pushes().bytesPerToken();
    if (bytes != null && (s.fineTune() == null || s.fineTune().rewards() == null)) {
      out.println(
          Texts.format(
              "  link      %s bytes per token from workers to server, %s back",
              NumberFormats.count(bytes.pushes()), NumberFormats.count(bytes.answers())));
    }
  }

  private static void exchanges(PrintStream out, Summary s, Exchanges e) {
    out.printf(
        Locale.ROOT,
        "  exchanges %d rounds; messages: %d fresh, %d held, %d superseded, %d refused%s;"
            + " consensus distance %s%n",
        s.pushes().accepted(),
        e.fresh(),
        e.held(),
        e.superseded(),
        s.pushes().refusals(),
        reasons(s),
        e.consensus() == null ? "not measured" : Texts.format("%.4g", e.consensus()));
  }

  private static String validation(@Nullable Double nats, @Nullable Double accuracy) {
    if (nats == null) {
      return "not measured";
    }
    String loss = Texts.format("%.3f nats", nats);
    return accuracy == null ? loss : loss + ", " + NumberFormats.percent(accuracy) + " correct";
  }

  /** A command for the user to type, which ends with a path. */
  public static String command(String words, Path path) {
    return command() + " " + words + " " + quoted(path.toString());
  }

  /** How the launcher was called, or the wheel's command in front of it. */
  private static String command() {
    String launcher = System.getProperty("estafette.command", "./estafette");
    return quoted(System.getenv().getOrDefault("ESTAFETTE_COMMAND", launcher));
  }

  private static String quoted(String word) {
    boolean windows = Platform.current().os() == Platform.Os.WINDOWS;
    if (!windows && word.matches("(?s).*[\"$`\\\\!].*")) {
      // A shell reads these within double quotes too.
      return JoinLines.quoted(word);
    }
    return word.matches("[^\\s\"'&|;<>()*?\\[\\]{}#]+")
        ? word
        : "\"" + word.replace("\"", "\\\"") + "\"";
  }
}
