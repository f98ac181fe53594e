package org.estafette.cli;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.Phrases;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.Secrets;

/** Prints the self-test's findings so that they can be published: paths do not name the user. */
final class SelfTestReport {
  private final PrintStream out;
  private final String user;
  private final String home;
  private int problems;

  SelfTestReport(PrintStream out, String user, String home) {
    this.out = out;
    this.user = user;
    this.home = home;
  }

  /** Prints a finding, which may have several lines. */
  void add(Verdict verdict, String what, String found) {
    problems += verdict == Verdict.BAD ? 1 : 0;
    String word =
        switch (verdict) {
          case OK -> "ok";
          case ABSENT -> "note";
          case BAD -> "BAD";
        };
    String head = Texts.format("  %-4s %-14s ", word, what);
    for (String line : found.split("\\R", -1)) {
      out.println(head + anonymous(line));
      head = " ".repeat(head.length());
    }
  }

  /** Prints the verdict; after a failure also the folder with the logs. */
  ExitStatus end(Path logs) {
    if (problems == 0) {
      out.println("all well");
      return ExitStatus.OK;
    }
    out.println(
        Phrases.count(problems, "problem") + "; the logs are in " + anonymous(logs.toString()));
    return ExitStatus.UNEXPECTED;
  }

  private String anonymous(String line) {
    String text = line;
    if (home.length() > 1) { // A service's home may be the root.
      text = text.replaceAll(Pattern.quote(home) + "(?![\\p{L}\\p{N}])", "~");
    }
    if (!user.isEmpty()) {
      text =
          text.replaceAll(
              "(?iu)(?<=[/\\\\_-])" + Pattern.quote(user) + "(?![\\p{L}\\p{N}])", "USER");
    }
    return VisibleText.of(Secrets.hidden(text));
  }
}
