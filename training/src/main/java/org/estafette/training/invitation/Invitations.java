package org.estafette.training.invitation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.security.ServerCertificate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The invitations to a run, with the certificate, port and addresses of its gateway. They are kept
 * in a folder, so they outlive the process, and what another process changes there is seen within a
 * second. Thread-safe. Methods that change them throw {@link UncheckedIOException} if they cannot.
 */
public final class Invitations {
  private static final Logger LOG = LoggerFactory.getLogger(Invitations.class);
  private static final Duration REREAD = Duration.ofSeconds(1);
  private static final int MAX_LABEL = 64;

  private final ServerCertificate certificate;
  private final @Nullable RegisterFile file;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();

  private volatile Register register;
  private volatile Instant readAt;
  private boolean unreadable;

  private Invitations(
      ServerCertificate certificate,
      @Nullable RegisterFile file,
      Register register,
      InstantSource clock) {
    this.certificate = certificate;
    this.file = file;
    this.register = register;
    this.clock = clock;
    this.readAt = clock.instant();
  }

  /** Where a run keeps its invitations. */
  public static Path folderOf(Path runFolder) {
    return runFolder.resolve("gateway");
  }

  /** Where a run keeps the keys that it has made for its cluster. */
  public static Path keysOf(Path runFolder) {
    return folderOf(runFolder).resolve("keys");
  }

  /**
   * The invitations of a run that has or had a gateway; whether it is to be open, {@code
   * gateway.enabled} says.
   */
  public static Optional<Invitations> ofRun(Path runFolder) throws IOException {
    Path folder = folderOf(runFolder);
    return new RegisterFile(folder).exists() ? Optional.of(open(folder)) : Optional.empty();
  }

  /** Opens a folder. One that is missing or empty is made, for its owner only. */
  public static Invitations open(Path folder) throws IOException {
    return open(folder, InstantSource.system());
  }

  static Invitations open(Path folder, InstantSource clock) throws IOException {
    ServerCertificate certificate = ServerCertificate.in(folder);
    RegisterFile file = new RegisterFile(folder);
    return new Invitations(certificate, file, file.read(), clock);
  }

  /** Invitations that end with this process. */
  public static Invitations inMemory() {
    return new Invitations(
        ServerCertificate.create(), null, Register.EMPTY, InstantSource.system());
  }

  /** TLS for the gateway, with the certificate that its invitations name. */
  public SSLContext tls() {
    return certificate.tls();
  }

  /** The port that the gateway must bind for the invitations to work; 0 if any will do. */
  public int port() {
    return current().port();
  }

  /** The addresses at which the gateway was last announced. */
  public List<GatewayAddress> addresses() {
    return current().addresses();
  }

  /** Whether the gateway has lost an address that earlier invitations may hold. */
  public boolean moved() {
    return current().moved();
  }

  /** As {@link Invitation#serviceName}. */
  public String serviceName() {
    return Invitation.serviceName(certificate.fingerprint());
  }

  /** The id of the valid invitation that has this secret. Cheap. */
  public Optional<String> admit(String secret) {
    String hash = Invitation.hash(secret);
    Issued found = current().issued().get(Invitation.idOf(hash));
    return found != null
            && MessageDigest.isEqual(
                hash.getBytes(StandardCharsets.US_ASCII),
                found.hash().getBytes(StandardCharsets.US_ASCII))
            && found.validAt(clock.instant())
        ? Optional.of(found.id())
        : Optional.empty();
  }

  /** Whether there is such an invitation, neither revoked nor expired. Cheap. */
  public boolean valid(String id) {
    Issued found = current().issued().get(id);
    return found != null && found.validAt(clock.instant());
  }

  /** Whether the invitation with this id lets its holders become members. Cheap. */
  public boolean grantsMembership(String id) {
    Issued found = current().issued().get(id);
    return found != null && found.members();
  }

  /** All invitations, also those that are no longer valid; the oldest first. */
  public List<Issued> all() {
    return List.copyOf(current().issued().values());
  }

  /**
   * Makes an invitation for guests. Only the hash of its secret is kept.
   *
   * @param expiry null for never
   * @param label whom it is for; may be empty
   */
  public Invitation issue(List<GatewayAddress> addresses, @Nullable Instant expiry, String label) {
    return issue(addresses, expiry, label, false);
  }

  /** The same, with the right to become a member if {@code members} is set. */
  public Invitation issue(
      List<GatewayAddress> addresses, @Nullable Instant expiry, String label, boolean members) {
    if (!label.matches("\\P{C}{0," + MAX_LABEL + "}") || Secrets.areIn(label)) {
      throw new ConfigException(
          "this label cannot be used (expected a name of at most "
              + MAX_LABEL
              + " characters, on one line)");
    }
    while (true) {
      Invitation invitation = Invitation.random(addresses, certificate.fingerprint());
      invitation.text(); // Refuses addresses that are too long.
      if (add(
          new Issued(
              invitation.hash(), label, now(), expiry, false, members, "", List.of(), false))) {
        return invitation;
      }
    }
  }

  /** Returns false if another has its id; ids are short, so two can be the same. */
  boolean add(Issued issued) {
    Register changed = change(r -> r.issued().containsKey(issued.id()) ? r : r.with(issued));
    return issued.equals(changed.issued().get(issued.id()));
  }

  Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.SECONDS);
  }

  /** Revokes an invitation for good. Returns false if there is none with this id. */
  public boolean revoke(String id) {
    return update(id, Issued::asRevoked);
  }

  /** Returns false if there is no invitation with this id. */
  boolean update(String id, UnaryOperator<Issued> how) {
    return change(
            r -> {
              Issued found = r.issued().get(id);
              return found == null ? r : r.with(how.apply(found));
            })
        .issued()
        .containsKey(id);
  }

  /** Records where the gateway listens, and where nodes dial it. */
  public void announce(int port, List<GatewayAddress> addresses) {
    change(r -> r.at(port, addresses));
  }

  private Register change(UnaryOperator<Register> how) {
    lock.lock();
    try {
      Register changed = file == null ? how.apply(register) : file.change(how);
      register = changed;
      return changed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }

  /** Reads the file once a second at most. Other callers do not wait for the one who does. */
  private Register current() {
    Instant now = clock.instant();
    boolean stale = Duration.between(readAt, now).abs().compareTo(REREAD) >= 0;
    if (file != null && stale && lock.tryLock()) {
      try {
        readAt = now;
        register = file.read();
        unreadable = false;
      } catch (IOException e) {
        // A shared disk that fails for a moment must not end the work of all guests.
        if (!unreadable) {
          LOG.error("keeping the invitations that were read last: {}", e.toString());
        }
        unreadable = true;
      } finally {
        lock.unlock();
      }
    }
    return register;
  }
}
