package org.estafette.cli.manage;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.RunFailedException;
import org.estafette.history.PeerHistoryChecker;
import org.estafette.history.Violation;
import org.estafette.notice.Texts;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.history.DamagedHistoryException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for recorded histories. */
@Command(
    name = "history",
    description = "Checks the history that a run has recorded (history.record = true).",
    mixinStandardHelpOptions = true,
    subcommands = HistoryCommand.Check.class,
    footer = {"", "Examples:", "  estafette history check runs/async"})
public final class HistoryCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    picocli.CommandLine.usage(this, System.out);
    return ExitStatus.USAGE.code();
  }

  @Command(
      name = "check",
      description = {
        "Reads the histories of all processes of a run and checks Estafette's invariants: each push"
            + " applied at most once and unaltered, consecutive versions, one accepting server, and"
            + " every push accounted for. Without a server: each message averaged at most once,"
            + " unaltered and along an edge, and each sample counted once.",
      },
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette history check runs/async",
        "  estafette history check runs/async runs/async-other-machine",
      })
  static final class Check implements Callable<Integer> {
    @Parameters(
        arity = "1..*",
        paramLabel = "RUN",
        description = "The run's folder, and the folders of nodes that wrote elsewhere.")
    List<Path> folders = List.of();

    @Option(names = "--json", description = "Print the verdict as JSON.")
    boolean json;

    @Override
    public Integer call() throws IOException {
      CombinedHistory.Verdict v;
      try {
        v = CombinedHistory.read(folders).check();
      } catch (DamagedHistoryException e) {
        throw new RunFailedException("the history was modified: " + e.getMessage());
      }
      print(v, json ? System.err : System.out);
      if (json) {
        System.out.println(new ObjectMapper().writeValueAsString(verdict(v)));
      }
      if (!v.violations().isEmpty()) {
        throw new RunFailedException(
            v.violations().size() + " invariants were violated; see above");
      }
      return ExitStatus.OK.code();
    }

    private static void print(CombinedHistory.Verdict v, PrintStream out) {
      out.printf(
          Locale.ROOT,
          "  files      %,d%s%s%n",
          v.files(),
          v.killed() == 0 ? "" : ", of which " + v.killed() + " are unfinished",
          v.torn() == 0 ? "" : ", and " + v.torn() + " end in a truncated line");
      if (v.peers() instanceof PeerHistoryChecker.Counts peers) {
        print(peers, out);
      } else {
        out.printf(Locale.ROOT, "  servers    %,d, one after the other%n", v.servers());
        out.println(
            Texts.format(
                "  pushes     %,d: %,d applied, %,d refused, %,d lost with a reason, %,d in flight",
                v.pushes(), v.applied(), v.refused(), v.lost(), v.inFlight()));
      }
      if (v.inferred() > 0) {
        out.printf(
            Locale.ROOT, "             %,d arrived without a record of being sent%n", v.inferred());
      }
      if (v.steps().trained() > 0) {
        out.println(
            Texts.format(
                "  steps      %,d in the model, %,d open between them",
                v.steps().trained(), v.steps().open()));
      }
      for (Violation violation : v.violations()) {
        out.println("  broken     " + violation.guarantee() + " " + violation.detail());
      }
      out.println(
          Texts.format(
              "  violations %s", v.violations().isEmpty() ? "none" : v.violations().size()));
    }

    private static void print(PeerHistoryChecker.Counts peers, PrintStream out) {
      PeerHistoryChecker.Rounds r = peers.rounds();
      PeerHistoryChecker.Messages m = peers.messages();
      out.printf(Locale.ROOT, "  graphs     %,d, one after the other%n", peers.graphs());
      out.println(
          Texts.format(
              "  rounds     %,d counted, %,d withdrawn, %,d returns to a mean",
              r.counted(), r.withdrawn(), r.returns()));
      out.printf(
          Locale.ROOT,
          "  messages   %,d: %,d averaged, %,d superseded, %,d only read, %,d refused, %,d lost,"
              + " %,d in flight%n",
          m.sent(),
          m.averaged(),
          m.superseded(),
          m.heard(),
          m.refused(),
          m.lost(),
          m.inFlight());
    }

    private static Map<String, Object> verdict(CombinedHistory.Verdict v) {
      Map<String, Object> o = new LinkedHashMap<>();
      o.put("files", v.files());
      o.put("files_without_end", v.killed());
      o.put("files_torn", v.torn());
      o.put("servers", v.servers());
      o.put("pushes", v.pushes());
      o.put("applied", v.applied());
      o.put("refused", v.refused());
      o.put("lost", v.lost());
      o.put("under_way", v.inFlight());
      o.put("sendings_inferred", v.inferred());
      if (v.peers() instanceof PeerHistoryChecker.Counts peers) {
        o.put("superseded", peers.messages().superseded());
        o.put("only_read", peers.messages().heard());
        o.put("graphs", peers.graphs());
        o.put("rounds", peers.rounds().counted());
        o.put("rounds_withdrawn", peers.rounds().withdrawn());
        o.put("returns_to_mean", peers.rounds().returns());
      }
      if (v.steps().trained() > 0) {
        o.put("steps", v.steps().trained());
        o.put("steps_open", v.steps().open());
      }
      o.put(
          "violations",
          v.violations().stream().map(x -> x.guarantee() + " " + x.detail()).toList());
      return o;
    }
  }
}
