package org.estafette.actor.invitation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.security.SecretFiles;

/** A file with the text of an invitation, for its owner only. */
public final class InvitationFile {
  private InvitationFile() {}

  /** Where a run keeps the invitation that it prints. */
  public static Path in(Path runFolder) {
    return runFolder.resolve("invitation.txt");
  }

  /** Writes or replaces the file. */
  public static void write(Path file, Invitation invitation) throws IOException {
    SecretFiles.replace(file, invitation.text() + "\n");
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
