package org.estafette.training.invitation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.migration.EarlierFields;
import org.estafette.training.security.SecretFiles;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator's identity and the machines that are paired with it, in a folder that outlives
 * runs. Thread-safe.
 *
 * <p>Both are {@link Invitations}. The user hands out a <i>line</i>, with which a machine registers
 * a secret of its own when it first finds a run. So one line serves several machines, and each can
 * be removed alone.
 *
 * <p>A line is an ordinary invitation whose last address marks it.
 *
 * <p>A paired machine's old secret outlives a new pairing. Nothing on a disk tells a clone from its
 * original, so revoking the secret could lock out a machine that is switched off. The secret is
 * hidden instead, listed again if it is used, and revoked when its successor is removed.
 */
public final class PairedMachines {
  /** One above that of a single run's gateway, so that both can be open. */
  public static final int DEFAULT_PORT = GatewaySection.DEFAULT_PORT + 1;

  /** Whoever has a line could otherwise make the register as large as they like. */
  static final int MAX_MACHINES = 256;

  private static final int MAX_NAME = 40;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  private final Path folder;
  private final Invitations invitations;

  /**
   * What the last run has seen of a machine.
   *
   * @param at seconds since 1970
   * @param device null until it has had a worker
   * @param tokensPerSecond of all its workers; null until it has trained
   * @param hosts the host names under which its secret or line was used
   * @param twins the host names of the machines that have used its secret at the same time; empty
   *     if there was only one
   */
  public record Seen(
      long at,
      @Nullable String device,
      @Nullable Double tokensPerSecond,
      List<String> hosts,
      List<String> twins) {
    public Seen {
      hosts = List.copyOf(hosts);
      twins = List.copyOf(twins);
    }

    /** This, with what is known only from an earlier time. */
    public Seen after(@Nullable Seen earlier) {
      return earlier == null
          ? this
          : new Seen(
              at,
              device != null ? device : earlier.device,
              tokensPerSecond != null ? tokensPerSecond : earlier.tokensPerSecond,
              Stream.concat(earlier.hosts.stream(), hosts.stream())
                  .distinct()
                  .limit(MAX_MACHINES)
                  .toList(),
              twins.isEmpty() ? earlier.twins : twins);
    }
  }

  private PairedMachines(Path folder) throws IOException {
    this.folder = folder;
    this.invitations = Invitations.open(folder);
  }

  /** Where this user's are kept. */
  public static Path folder() {
    return UserSettings.folder().resolve("machines");
  }

  /** Those in a folder; empty if no line was ever made there. */
  public static Optional<PairedMachines> in(Path folder) throws IOException {
    return Files.exists(folder.resolve(RegisterFile.NAME))
        ? Optional.of(open(folder))
        : Optional.empty();
  }

  /** Opens a folder, and makes the identity if it has none. */
  public static PairedMachines open(Path folder) throws IOException {
    try {
      return new PairedMachines(folder);
    } catch (FileSystemException e) {
      throw UserSettings.unusable(folder, e);
    }
  }

  /** For the port that admits them. */
  public Invitations invitations() {
    return invitations;
  }

  /** The port that lines name. */
  public int port() {
    return invitations.port() == 0 ? DEFAULT_PORT : invitations.port();
  }

  /**
   * Makes a line.
   *
   * @param addresses fewer than {@link Invitation#MAX_ADDRESSES}
   * @param expiry null for never; the machines that it has paired by then stay
   */
  public Invitation invite(List<GatewayAddress> addresses, @Nullable Instant expiry) {
    List<GatewayAddress> all = new ArrayList<>(addresses);
    all.add(GatewayAddress.of(invitations.serviceName() + Invitation.PAIRING_DOMAIN, port()));
    return invitations.issue(all, expiry, "");
  }

  /** The machines that have not been removed, the oldest first. Their labels are their names. */
  public List<Issued> machines() {
    return unrevoked().filter(one -> one.isMachine() && !one.replaced()).toList();
  }

  /** The lines with which further machines can pair. */
  public List<Issued> lines() {
    return unrevoked().filter(one -> !one.isMachine() && invitations.valid(one.id())).toList();
  }

  /** The lines that have expired, and were not removed. */
  public List<Issued> expiredLines() {
    return unrevoked().filter(one -> !invitations.valid(one.id())).toList();
  }

  /** The machine with this secret, also if it is {@linkplain Issued#replaced replaced}. */
  public Optional<Issued> withId(String id) {
    return unrevoked().filter(one -> one.isMachine() && one.id().equals(id)).findFirst();
  }

  private Stream<Issued> unrevoked() {
    return invitations.all().stream().filter(one -> !one.revoked());
  }

  /**
   * Registers a machine. It may repeat this, as it does if the answer was lost.
   *
   * @param line the id of what it has shown
   * @param hash of its own secret
   * @param former its secret of an earlier pairing, which this one replaces; may be empty
   * @param earlierLines the ids of other lines that it was given
   * @param wanted its name, which gets a number if another machine has it
   * @throws IOException if it is refused; the message is for that machine
   */
  public synchronized Issued pair(
      String line, String hash, String former, List<String> earlierLines, String wanted)
      throws IOException {
    if (lines().stream().noneMatch(one -> one.id().equals(line))) {
      throw new IOException("only an invitation from `estafette machines invite` pairs a machine");
    }
    if (!hash.matches("[0-9a-f]{64}")) {
      throw new IOException("the request lacks the SHA-256 of the machine's secret");
    }
    Optional<Issued> known = withId(Invitation.idOf(hash)).filter(one -> one.hash().equals(hash));
    if (known.isPresent()) {
      return known.get();
    }
    List<String> earlier = new ArrayList<>();
    lines().stream().map(Issued::id).filter(earlierLines::contains).forEach(earlier::add);
    String formerHash = Invitation.hash(former);
    for (Issued one : invitations.all()) {
      if (one.isMachine() && one.hash().equals(formerHash)) {
        earlier.add(one.id());
        giveUp(one);
      }
    }
    List<Issued> paired = machines();
    if (paired.size() >= MAX_MACHINES) {
      throw new IOException(
          MAX_MACHINES + " machines are paired, which is the most; remove some at the coordinator");
    }
    String name = freeName(wanted, paired);
    Issued machine =
        new Issued(hash, name, invitations.now(), null, false, false, line, earlier, false);
    if (!invitations.add(machine)) {
      throw new IOException("this machine's secret cannot be used; pair it with a new invitation");
    }
    return machine;
  }

  /** Retires a secret that a machine has replaced with a new one. */
  private void giveUp(Issued secret) throws IOException {
    Map<String, Seen> all = new TreeMap<>(seen());
    Seen last = all.get(secret.id());
    if (last != null && !last.twins().isEmpty()) {
      // Its twin keeps the secret and the name.
      all.put(
          secret.id(),
          new Seen(last.at(), last.device(), last.tokensPerSecond(), last.hosts(), List.of()));
      write(all);
    } else if (invitations.all().stream().anyMatch(one -> one.revoked() && hasHad(one, secret))) {
      invitations.revoke(secret.id());
    } else {
      invitations.update(secret.id(), one -> one.asReplaced(true));
    }
  }

  /**
   * Lists a replaced secret again, because a second machine still uses it. That machine gets its
   * name back if the clone has taken it.
   *
   * @return the machines that had the secret too
   */
  public synchronized List<Issued> restore(Issued secret) {
    List<Issued> paired = machines();
    String free = freeName(secret.label(), paired);
    for (Issued other : paired) {
      if (other.label().equals(secret.label())) {
        invitations.update((hasHad(other, secret) ? other : secret).id(), one -> one.named(free));
      }
    }
    invitations.update(secret.id(), one -> one.asReplaced(false));
    return machines().stream().filter(one -> hasHad(one, secret)).toList();
  }

  /** Whether a machine had that secret before it got its own. */
  public boolean hasHad(Issued machine, Issued secret) {
    return !machine.id().equals(secret.id()) && history(machine).contains(secret.id());
  }

  /** The ids of a machine's secret, and of the secrets and lines that it has had. */
  private Set<String> history(Issued machine) {
    Set<String> ids = new HashSet<>(Set.of(machine.id()));
    for (Issued one : invitations.all().reversed()) { // An entry names only older ones.
      if (ids.contains(one.id()) && one.isMachine()) {
        ids.add(one.line());
        ids.addAll(one.earlier());
      }
    }
    return ids;
  }

  /**
   * A machine's history, and the lines that were used under its name. Only the name tells of a
   * pairing that it has deleted, or of a join without pairing.
   */
  private Set<String> waysIn(Issued machine) {
    Set<String> ids = history(machine);
    Map<String, Seen> seen = seen();
    Set<String> names = names(machine, seen);
    for (Issued one : invitations.all()) {
      if (!Collections.disjoint(names, names(one, seen))) {
        ids.add(one.isMachine() ? one.line() : one.id());
      }
    }
    return ids;
  }

  private static Set<String> names(Issued one, Map<String, Seen> seen) {
    Seen last = seen.get(one.id());
    Set<String> names = new HashSet<>(last == null ? List.of() : last.hosts());
    if (one.isMachine()) {
      names.add(one.label());
    }
    return names;
  }

  /** A name is typed after {@code machines remove}, where it must not pass for an option or id. */
  private static String freeName(String wanted, List<Issued> paired) {
    String plain = wanted.replaceAll("[^A-Za-z0-9._-]+", "-").replaceFirst("^[._-]+", "");
    plain = plain.substring(0, Math.min(MAX_NAME, plain.length()));
    String base = plain.matches("|[0-9a-f]{8}") ? "machine" : plain;
    Set<String> taken = paired.stream().map(Issued::label).collect(Collectors.toSet());
    String name = base;
    for (int number = 2; taken.contains(name); number++) {
      name = base + "-" + number;
    }
    return name;
  }

  /**
   * Removes a line, or a machine together with all lines and secrets that it has had. A secret that
   * another listed machine uses stays.
   *
   * @param which a machine's name, or an id
   * @return what was removed; nothing if there is no such thing
   */
  public synchronized List<Issued> remove(String which) {
    Issued named =
        unrevoked()
            .filter(one -> one.id().equals(which) || (one.isMachine() && one.label().equals(which)))
            .min(Comparator.comparing(Issued::replaced))
            .orElse(null);
    if (named == null) {
      return List.of();
    }
    List<Issued> removed = new ArrayList<>(List.of(named));
    if (named.isMachine()) {
      Set<String> ways = waysIn(named);
      ways.remove(named.id());
      unrevoked()
          .filter(one -> ways.contains(one.id()) && (!one.isMachine() || one.replaced()))
          .forEach(removed::add);
    }
    removed.reversed().forEach(one -> invitations.revoke(one.id()));
    return removed;
  }

  /** What to tell the user about {@link Seen#twins}. */
  public static String explainTwins(Issued machine, List<String> hosts) {
    return Texts.format(
        "%s machines (%s) use the secret of %s, as after cloning a disk, so they are listed and"
            + " removed as one; give each clone a new invitation from `estafette machines invite`",
        hosts.size(), String.join(", ", hosts), machine.label());
  }

  /** By the ids of machines and lines. A damaged file counts as empty: the next run replaces it. */
  public Map<String, Seen> seen() {
    try {
      Map<String, Seen> read =
          JSON.readValue(
              EarlierFields.complete(Files.readAllBytes(seenFile())),
              new TypeReference<Map<String, Seen>>() {});
      return read == null ? Map.of() : read;
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Adds to what has been {@link #seen}. Only the run that has the port may call this. */
  public synchronized void record(Map<String, Seen> news) throws IOException {
    Map<String, Seen> all = new TreeMap<>(seen());
    news.forEach((id, seen) -> all.put(id, seen.after(all.get(id))));
    write(all);
  }

  private void write(Map<String, Seen> all) throws IOException {
    SecretFiles.replace(seenFile(), JSON.writeValueAsString(all) + "\n");
  }

  private Path seenFile() {
    return folder.resolve("seen.json");
  }
}
