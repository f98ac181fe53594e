package org.estafette.training.config.section;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.algorithm.mailbox.MailboxProvider;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.key.UserClasses;

/**
 * {@code estafette.mailbox}.
 *
 * @param name a section of {@code estafette.mailboxes}, a class or a registered policy; "auto" for
 *     the one that fits the strategy
 * @param sections {@code estafette.mailboxes}, as text
 */
public record MailboxSection(String name, Map<String, String> sections) {
  private static final Option<String> NAME =
      Option.text(
              "mailbox",
              "auto",
              "What becomes of updates (docs/concepts.md). \"auto\": as strategy and outer.rule"
                  + " say.\n"
                  + Keys.summaries(MethodKind.MAILBOXES))
          .in(Scope.ADJUSTABLE);
  private static final String SECTIONS = "mailboxes";

  public static final Keys KEYS =
      new Keys()
          .add(NAME)
          .section(SECTIONS, "A section for each mailbox.\n" + policyOptions())
          .scope(SECTIONS, Scope.ADJUSTABLE);

  /** Only a comment: each policy has a section of its own, in which any key is allowed. */
  private static String policyOptions() {
    List<Option<?>> options = new ArrayList<>(List.of(QueueOptions.CAPACITY.under("NAME")));
    for (MailboxProvider provider : MethodKind.MAILBOXES.all()) {
      MethodInfo policy = provider.methodInfo();
      policy.options().forEach(option -> options.add(option.under(policy.name())));
    }
    return options.stream()
        .map(option -> option.name() + " = " + option.literal() + ": " + option.meaning())
        .collect(Collectors.joining("\n"));
  }

  public static MailboxSection read(SectionReader v) {
    String name = v.get(NAME);
    MailboxSection mailbox = new MailboxSection(name, v.map(SECTIONS));
    Map<String, String> section = mailbox.section(name);
    List<String> registered = MethodKind.MAILBOXES.names();
    if (!name.equals("auto") && !section.containsKey("policy") && !registered.contains(name)) {
      throw v.invalid(
          NAME,
          "auto, one of "
              + String.join(", ", registered)
              + ", a class with its package, or the name of a section of estafette.mailboxes that"
              + " has a 'policy' class");
    }
    List<Option<?>> options = new ArrayList<>(List.of(QueueOptions.CAPACITY));
    if (!section.containsKey("policy")) {
      MethodKind.MAILBOXES
          .find(name)
          .ifPresent(policy -> options.addAll(policy.methodInfo().options()));
    }
    for (Option<?> option : options) {
      if (section.containsKey(option.name())) {
        v.check(SECTIONS + "." + name + "." + option.name(), option);
      }
    }
    return mailbox;
  }

  /** Whether a user's class of that type is named. */
  public boolean isA(Class<?> type) {
    String policy = section(name).get("policy");
    return policy != null && UserClasses.isA(policy, type);
  }

  /** Whether a user's mailbox takes the place of the method of gossip or relay. */
  public boolean isOfPeers() {
    return isA(PeerMailbox.class);
  }

  /** The keys of a section; empty if it does not exist. A class is its own policy. */
  public Map<String, String> section(String name) {
    Map<String, String> own = new TreeMap<>();
    sections.forEach((key, value) -> {
      if (key.startsWith(name + ".")) {
        own.put(key.substring(name.length() + 1), value);
      }
    });
    if (name.contains(".") && MethodKind.MAILBOXES.find(name).isEmpty()) {
      own.putIfAbsent("policy", name);
    }
    return own;
  }
}
