package org.estafette.training.config.rule;

import java.util.List;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;

/**
 * Makes a built-in mailbox select the method of its name. The other rules then see that method as
 * if the user had named it. A run that has begun has a value for every key, and keeps its method.
 */
final class MailboxRules {
  private static final String MAILBOX = "mailbox";
  private static final String RULE = "outer.rule";
  private static final String NESTEROV = "delayed-nesterov";

  private static final List<Rule> ALL =
      Rule.when(
          Draft::isNew,
          List.of(
              selects(NESTEROV, RULE),
              selects("sync", "strategy"),
              selects("gossip", "strategy"),
              selects("relay", "strategy"),
              Rule.choose(
                  "strategy", "gossip", MailboxRules::isOfPeers, "the mailbox needs no server")));

  private MailboxRules() {}

  /**
   * The given settings with the method that their mailbox stands for.
   *
   * @throws ConfigException if the user names delayed Nesterov for a run that has begun with
   *     another outer rule
   */
  static Settings apply(Situation situation, Settings given) {
    Settings all = Draft.apply(ALL, situation, given);
    Draft run = new Draft(situation, all);
    Settings begun = situation.begun();
    // A new run that names another outer rule too gets only the queue, as files have always meant
    // it.
    boolean added = begun != null && !names(new Draft(situation, begun), NESTEROV);
    if (names(run, NESTEROV) && run.isSet(MAILBOX) && added && !run.is(RULE, NESTEROV)) {
      throw ConfigException.formatted(
          "mailbox = %s with %s = %s (expected %s, the method of that mailbox); leave out"
              + " mailbox to train with %3$s",
          NESTEROV, RULE, run.text(RULE), NESTEROV);
    }
    return all;
  }

  private static Rule selects(String mailbox, String key) {
    return Rule.choose(
        key, mailbox, run -> names(run, mailbox), "the mailbox " + mailbox + " is this method");
  }

  /** Whether a user's mailbox takes the place of the method of gossip or relay. */
  static boolean isOfPeers(Draft run) {
    String name = run.text(MAILBOX);
    String policy = "mailboxes." + name + ".policy";
    if (!name.contains(".") && run.isOpen(policy)) {
      return false;
    }
    return UserClasses.isA(name.contains(".") ? name : run.text(policy), PeerMailbox.class);
  }

  /** A user's class may have taken the name. */
  private static boolean names(Draft run, String mailbox) {
    return run.is(MAILBOX, mailbox) && run.isOpen("mailboxes." + mailbox + ".policy");
  }
}
