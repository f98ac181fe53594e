package org.estafette.training.invitation;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a run keeps of an invitation.
 *
 * @param hash the SHA-256 of its secret, in hexadecimal digits
 * @param label whom it is for; may be empty
 * @param expires null for never
 * @param members whether its holders may become members, and so get the cluster's keys
 * @param line for a paired machine, the id of the line that it came with; otherwise empty
 * @param earlier for a paired machine, the ids of the secret and the other lines that it had before
 * @param replaced whether a machine has given this secret up for a new one. It still admits,
 *     because that machine may have been a clone of another, which has no other secret.
 */
public record Issued(
    String hash,
    String label,
    Instant made,
    @Nullable Instant expires,
    boolean revoked,
    boolean members,
    String line,
    List<String> earlier,
    boolean replaced) {
  public Issued {
    earlier = List.copyOf(earlier);
  }

  /** As {@link Invitation#id}. */
  public String id() {
    return Invitation.idOf(hash);
  }

  /** Whether it admits nodes at that time. */
  public boolean validAt(Instant now) {
    return !revoked && (expires == null || now.isBefore(expires));
  }

  /** Whether it is the own secret of a {@linkplain PairedMachines paired machine}. */
  public boolean isMachine() {
    return !line.isEmpty();
  }

  Issued asRevoked() {
    return new Issued(hash, label, made, expires, true, members, line, earlier, replaced);
  }

  Issued asReplaced(boolean now) {
    return new Issued(hash, label, made, expires, revoked, members, line, earlier, now);
  }

  Issued named(String name) {
    return new Issued(hash, name, made, expires, revoked, members, line, earlier, replaced);
  }
}
