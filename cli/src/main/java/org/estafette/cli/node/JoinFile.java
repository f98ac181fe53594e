package org.estafette.cli.node;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.cluster.RunLocator;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.LookupException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.jspecify.annotations.Nullable;

/**
 * The file that {@code --join} names. A node may start before it is written, and only its content
 * tells whether the node is invited or joins by an address.
 */
record JoinFile(Path path) {
  private static final Duration INTERVAL = Duration.ofMillis(200);

  /**
   * Waits for an invitation or addresses, and returns what the file still lacks after {@code
   * patience}, which is null for no limit.
   */
  Optional<String> await(@Nullable Duration patience, Consumer<Notice> screen)
      throws InterruptedException {
    Consumer<Notice> once = Notices.once(screen);
    long began = System.nanoTime();
    Optional<String> lack = lack();
    while (lack.isPresent()
        && (patience == null || System.nanoTime() - began < patience.toNanos())) {
      once.accept(Notice.of(Label.WAITING, Secrets.hidden(lack.get())));
      Thread.sleep(INTERVAL);
      lack = lack();
    }
    return lack;
  }

  /** Where the run's keys are, if this is the file in its folder. */
  Path keys() {
    return Invitations.keysOf(path.toAbsolutePath().resolveSibling(""));
  }

  /** Follows the invitation that a resume on another machine writes into the file. */
  RunLocator locator(Invitation first) {
    return new RunLocator() {
      private volatile Invitation used = first;

      @Override
      public Optional<Invitation> next(boolean ended) {
        used = latest();
        return Optional.of(used);
      }

      /** A standby only adds its address, and members follow it by themselves. */
      @Override
      public boolean hasMoved() {
        return !latest().addresses().contains(used.addresses().getFirst());
      }

      private Invitation latest() {
        return Files.isRegularFile(path) ? InvitationFile.read(path).orElse(used) : used;
      }
    };
  }

  /** Empty if there is nothing to wait for. */
  Optional<String> lack() {
    if (Files.notExists(path)) {
      return Optional.of(
          path + " does not exist yet (expected an invitation, or one HOST:PORT per line)");
    }
    // A pipe can be read only once.
    if (!Files.isRegularFile(path) || GivenInvitation.isComplete(path)) {
      return Optional.empty();
    }
    try (AddressSource seeds = AddressSources.parse("file:" + path, ConfigFactory.empty())) {
      seeds.lookUp();
      return Optional.empty();
    } catch (LookupException e) {
      return Optional.of(e.getMessage() + ", and there is no complete invitation either");
    }
  }
}
