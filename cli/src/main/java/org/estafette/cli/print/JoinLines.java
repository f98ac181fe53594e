package org.estafette.cli.print;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.session.GatewayPlan;
import org.estafette.actor.session.InvitedRun;
import org.estafette.cli.process.ChildJvm;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.record.RunFolder;

/** The lines that tell how other machines join a run. They are for the terminal, never a log. */
public final class JoinLines {
  private static final String JOIN = "  join      estafette node --join ";
  private static final String MORE = " ".repeat(12);

  /** What an invitation for members allows. */
  public static final String MEMBERS =
      "it makes members, which can do all that this machine can, such as ending the run";

  private JoinLines() {}

  /** For a run without a gateway, whose first node is at this address. */
  public static List<String> of(String address, RunConfig config) {
    List<String> words = new ArrayList<>(ChildJvm.clusterOptions(config));
    boolean made =
        Path.of(config.network().security().keys()).endsWith(Invitations.keysOf(Path.of("")));
    int keys = words.indexOf("--keys");
    if (keys >= 0 && made) {
      words.subList(keys, keys + 2).clear(); // The owner's nodes find them.
    }
    String line =
        JOIN
            + address
            + words.stream().map(word -> " " + quoted(word)).collect(Collectors.joining());
    if (config.network().security().open()) {
      return List.of(
          line,
          MORE
              + "the cluster is open: anyone who reaches it can join it, read the data and end the"
              + " run");
    }
    return made
        ? List.of(line)
        : List.of(
            line,
            MORE
                + "on another machine, --keys names its copy of a folder from `estafette keys"
                + " add`");
  }

  /** For a run with a gateway, whose first node is at this address. */
  public static List<String> of(
      String address, InvitedRun run, RunFolder folder, RunConfig config) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "  cluster   "
            + address
            + (run.plan().clusterOnLoopback()
                ? ", so all nodes on other machines use the gateway"
                : ", which admits only nodes with its keys"));
    lines.addAll(of(run.plan()));
    Invitation invitation = run.invitation();
    if (invitation == null) {
      lines.add("  join      with an earlier invitation, or a new one from `estafette invite`");
    } else {
      lines.add(of(invitation));
      lines.add(MORE + "keep it secret; it is also in " + InvitationFile.in(folder.path()));
      if (config.network().gateway().members()) {
        lines.add(MORE + MEMBERS);
      }
    }
    lines.addAll(terms(config));
    return lines;
  }

  /** Those who join get the model from the run, without accepting its terms on the Hub. */
  public static List<String> terms(RunConfig config) {
    return Stream.of(config.model().init(), config.model().adapter())
        .map(location -> HubName.of(Path.of(location)))
        .filter(name -> name != null && Hub.isGated(name))
        .map(name ->
            Notice.caution(
                    name.repository()
                        + " is gated, and its terms apply to all who join, since they get a copy"
                        + " from this run; ask them to accept the terms on its page")
                .indented())
        .distinct()
        .toList();
  }

  public static List<String> of(GatewayPlan plan) {
    List<String> lines = new ArrayList<>(List.of("  gateway   " + plan.describe()));
    plan.notes().forEach(note -> lines.add(MORE + note));
    return lines;
  }

  public static String of(Invitation invitation) {
    return JOIN + invitation.text();
  }

  /** A word for a shell. */
  public static String quoted(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
