package org.estafette.training.invitation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.SecretFiles;
import org.jspecify.annotations.Nullable;

/** A file with the text of an invitation, for its owner only. */
public final class InvitationFile {
  private InvitationFile() {}

  /** Where a run keeps the invitation that it prints. */
  public static Path in(Path runFolder) {
    return runFolder.resolve("invitation.txt");
  }

  public static void write(Path file, Invitation invitation) throws IOException {
    SecretFiles.replace(file, invitation.text() + "\n");
  }

  /**
   * Records where the gateway is, and gives these addresses to the invitation in the file.
   *
   * @return that invitation; null unless the file has a valid one
   */
  public static @Nullable Invitation announce(
      Path file, Invitations invitations, int port, List<GatewayAddress> addresses)
      throws IOException {
    invitations.announce(port, addresses);
    Invitation kept =
        read(file)
            .filter(found -> invitations.admit(found.secret()).isPresent())
            .map(found -> found.at(addresses))
            .orElse(null);
    if (kept != null) {
      write(file, kept);
    }
    return kept;
  }

  /** Empty if the file is missing or holds no intact invitation. */
  public static Optional<Invitation> read(Path file) {
    try {
      return GivenInvitation.inFile(file);
    } catch (ConfigException e) {
      return Optional.empty();
    }
  }
}
