package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.util.List;

/** The Hub's list of a model's files is either refused, or has a commit that can name a folder. */
public final class HubFuzz {
  private static final URI HUB = URI.create("https://hub.invalid");
  private static final HubName NAME = new HubName("a/b", "main", false);

  private HubFuzz() {}

  /** The body of an answer. */
  public static void fuzzerTestOneInput(byte[] data) throws IOException {
    try {
      String commit = HubApi.listing(HUB, NAME, data).commit();
      if (!commit.matches("[0-9a-f]{40}")) {
        throw new IllegalStateException("accepted the commit " + commit);
      }
    } catch (TransferException e) {
      if (!String.valueOf(e.getMessage()).contains(HUB.toString())) {
        throw new IllegalStateException("the message does not name the Hub: " + e, e);
      }
    }
  }

  /** A list, and what a network may send instead. */
  public static List<byte[]> seeds() {
    String listing =
        """
        {"sha":"%s","siblings":[{"rfilename":"config.json"},{"rfilename":"../a"}]}\
        """
            .formatted("0123456789".repeat(4));
    return List.of(
        listing.getBytes(UTF_8),
        "<html>Log in</html>".getBytes(UTF_8),
        new byte[] {0, 0, 0, '{', 0x7f, 0, 0, 0},
        new byte[0]);
  }
}
