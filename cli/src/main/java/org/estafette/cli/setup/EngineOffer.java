package org.estafette.cli.setup;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.estafette.platform.Platform;
import org.estafette.platform.Terminal;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.python.EngineInstall;
import org.estafette.training.python.EnginePython;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Asks the user of a terminal whether to install the PyTorch engine: once, whoever wants it.
 *
 * <p>After a no, it does not ask again. Once a question has gone unanswered, it asks only for a run
 * that cannot do without PyTorch.
 */
public final class EngineOffer implements BiPredicate<String, Boolean> {
  /** Nobody may be watching, as when a node in a detached terminal finds its run hours later. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration POLL = Duration.ofMillis(50);
  private static final String LATER = "; `estafette engine install` installs it at any time";

  private final Map<String, String> environment;
  private final InputStream in;
  private final PrintStream out;
  private final ProgressPrinter printer;
  private final Duration patience;
  private final boolean enterAgrees;
  private @Nullable Boolean installed;
  private boolean wasRequired;

  /**
   * @param enterAgrees false if a stranger's run may cause the question, at any time
   */
  EngineOffer(
      Map<String, String> environment,
      InputStream in,
      PrintStream out,
      boolean plain,
      boolean enterAgrees,
      Duration patience) {
    this.environment = environment;
    this.in = in;
    this.out = out;
    this.printer = new ProgressPrinter(out, plain);
    this.enterAgrees = enterAgrees;
    this.patience = patience;
  }

  /** From now on this process offers the engine, if it is in the foreground of a terminal. */
  public static void enable(PrintStream out, boolean plain, boolean enterAgrees) {
    // Looking for the terminal takes time, which a run that needs no engine does not spend.
    EngineOffer offer =
        new EngineOffer(System.getenv(), System.in, out, plain, enterAgrees, PATIENCE);
    EnginePython.offerThrough((why, required) -> {
      Terminal terminal = Platform.current().terminal();
      return !terminal.isInBackground() && terminal.isInteractive() && offer.test(why, required);
    });
  }

  @Override
  public synchronized boolean test(String why, Boolean required) {
    // A node's next run may need what the last one could do without.
    if (installed == null || (!installed && required && !wasRequired)) {
      wasRequired = required;
      installed = offer(why, required);
    }
    return installed;
  }

  private boolean offer(String why, boolean required) {
    EngineInstall install;
    try {
      install = EngineInstall.of(null, environment);
    } catch (ConfigException noBuild) {
      return false; // The caller names the command, which gives the reason.
    }
    if (install.isOverridden()) {
      return false;
    }
    if (install.isInstalled()) {
      return true;
    }
    if (install.isDeclined() || (!required && install.isUnanswered())) {
      return false;
    }
    Runnable resume = printer.pauseOthers();
    try {
      printer.line(
          Notice.of(Label.ENGINE, PlainText.line(why, PlainText.REASON))); // It may quote a run.
      install.describe().forEach(printer::line);
      install.checkRoom();
      if (!agrees(install)) {
        return false;
      }
      install.run(printer);
      return true;
    } catch (IOException e) {
      printer.line(Notice.caution(String.valueOf(e.getMessage())).aligned());
      return false;
    } finally {
      resume.run();
    }
  }

  private boolean agrees(EngineInstall install) throws IOException {
    // What was typed before the question is no answer to it.
    var _ = in.readNBytes(in.available());
    while (true) {
      out.print("  Install the PyTorch engine now? " + (enterAgrees ? "[Y/n] " : "[y/n] "));
      out.flush();
      String answer = answer();
      if (answer == null) {
        out.println();
        install.noteUnanswered();
        printer.line(Notice.of(Label.ENGINE, "not installed, since nobody has answered" + LATER));
        return false;
      }
      if (answer.matches("y|yes") || (enterAgrees && answer.isEmpty())) {
        return true;
      }
      if (answer.matches("n|no")) {
        install.decline();
        printer.line(
            Notice.of(Label.ENGINE, "not installed, and you will not be asked again" + LATER));
        return false;
      }
    }
  }

  /** A read that blocks could neither time out nor be interrupted. Null if there is none. */
  private @Nullable String answer() throws IOException {
    StringBuilder line = new StringBuilder();
    for (long polls = patience.dividedBy(POLL); polls > 0; polls--) {
      while (in.available() > 0) {
        int next = in.read();
        if (next < 0) {
          return null;
        }
        if (next == '\n') {
          return line.toString().strip().toLowerCase(Locale.ROOT);
        }
        line.append((char) next);
      }
      Retries.sleep(POLL);
    }
    return null;
  }
}
