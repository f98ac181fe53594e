package org.estafette.actor.invitation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.actor.config.GatewaySection;
import org.estafette.actor.security.SecretFiles;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator's identity and the machines that are paired with it, in a folder that outlives
 * runs. Thread-safe.
 *
 * <p>Both are {@link Invitations}. The user hands out a <i>line</i>, with which a machine registers
 * a secret of its own when it first finds a run. So one line serves several machines, and each can
 * be removed alone.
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
   */
  public record Seen(long at, @Nullable String device, @Nullable Double tokensPerSecond) {
    /** This, with what is known only from an earlier time. */
    public Seen after(@Nullable Seen earlier) {
      return earlier == null
          ? this
          : new Seen(
              at,
              device != null ? device : earlier.device,
              tokensPerSecond != null ? tokensPerSecond : earlier.tokensPerSecond);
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
   */
  public Invitation invite(List<GatewayAddress> addresses) {
    List<GatewayAddress> all = new ArrayList<>(addresses);
    all.add(GatewayAddress.of(invitations.serviceName() + Invitation.PAIRING_DOMAIN, port()));
    return invitations.issue(all, null, "");
  }

  /** The machines that have not been removed, the oldest first. Their labels are their names. */
  public List<Issued> machines() {
    return invitations.all().stream().filter(one -> !one.revoked() && one.isMachine()).toList();
  }

  /** The lines with which further machines can pair. */
  public List<Issued> lines() {
    return invitations.all().stream().filter(one -> !one.revoked() && !one.isMachine()).toList();
  }

  /**
   * Registers a machine. It may repeat this, as it does if the answer was lost.
   *
   * @param line the id of what it has shown
   * @param hash of its own secret
   * @param former its secret of an earlier pairing, which this one ends; may be empty
   * @param wanted its name, which gets a number if another machine has it
   * @throws IOException if it is refused; the message is for that machine
   */
  public synchronized Issued pair(String line, String hash, String former, String wanted)
      throws IOException {
    if (lines().stream().noneMatch(one -> one.id().equals(line))) {
      throw new IOException("only a line from `estafette machines invite` pairs a machine");
    }
    if (!hash.matches("[0-9a-f]{64}")) {
      throw new IOException("the request lacks the SHA-256 of the machine's secret");
    }
    // Otherwise it would get a second name, and stay when the first is removed.
    String replaced = Invitation.hash(former);
    machines().stream()
        .filter(one -> one.hash().equals(replaced))
        .forEach(one -> invitations.revoke(one.id()));
    List<Issued> paired = machines();
    Optional<Issued> known = paired.stream().filter(one -> one.hash().equals(hash)).findFirst();
    if (known.isPresent()) {
      return known.get();
    }
    if (paired.size() >= MAX_MACHINES) {
      throw new IOException(
          MAX_MACHINES + " machines are paired, which is the most; remove some at the coordinator");
    }
    Issued machine =
        new Issued(hash, freeName(wanted, paired), invitations.now(), null, false, line);
    if (!invitations.add(machine)) {
      throw new IOException("this machine's secret cannot be used; pair it with a new line");
    }
    return machine;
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
   * Removes a line, or a machine together with its line, with which it could pair again.
   *
   * @param which a machine's name, or an id
   * @return what was removed; nothing if there is no such thing
   */
  public synchronized List<Issued> remove(String which) {
    List<Issued> valid = invitations.all().stream().filter(one -> !one.revoked()).toList();
    List<Issued> removed = new ArrayList<>();
    for (Issued one : valid) {
      if (one.id().equals(which) || (one.isMachine() && one.label().equals(which))) {
        removed.add(one);
        valid.stream().filter(line -> line.id().equals(one.line())).forEach(removed::add);
      }
    }
    removed.reversed().forEach(one -> invitations.revoke(one.id()));
    return removed;
  }

  /** By the ids of machines and lines. A damaged file counts as empty: the next run replaces it. */
  public Map<String, Seen> seen() {
    try {
      Map<String, Seen> read =
          JSON.readValue(Files.readAllBytes(seenFile()), new TypeReference<Map<String, Seen>>() {});
      return read == null ? Map.of() : read;
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Adds to what has been {@link #seen}. Only the run that has the port may call this. */
  public synchronized void record(Map<String, Seen> news) throws IOException {
    Map<String, Seen> all = new TreeMap<>(seen());
    news.forEach((id, seen) -> all.put(id, seen.after(all.get(id))));
    SecretFiles.replace(seenFile(), JSON.writeValueAsString(all) + "\n");
  }

  private Path seenFile() {
    return folder.resolve("seen.json");
  }
}
