package org.estafette.actor.discovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.notice.Texts;

/** A file with one address per line. Empty lines and comments after {@code #} are ignored. */
record SeedFile(Path path) implements AddressSource {
  @Override
  public List<HostPort> lookUp() throws LookupException {
    List<String> lines;
    try {
      lines = UnicodeText.decode(Files.readAllBytes(path)).lines().toList();
    } catch (NoSuchFileException e) {
      throw new LookupException(path + " does not exist yet (expected one HOST:PORT per line)");
    } catch (IOException e) {
      throw new LookupException(path + " cannot be read: " + e);
    }
    List<HostPort> all = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("#.*", "").strip();
      if (!line.isEmpty()) {
        // The line is not quoted, because the file may be one with a secret.
        int number = i + 1;
        all.add(
            HostPort.parse(line)
                .orElseThrow(() ->
                    new LookupException(
                        Texts.format(
                            "%s:%s: this line is not an address (expected one HOST:PORT per line)",
                            path, number))));
      }
    }
    if (all.isEmpty()) {
      throw new LookupException(path + " contains no address (expected one HOST:PORT per line)");
    }
    return List.copyOf(all);
  }

  @Override
  public String toString() {
    return "file:" + path;
  }
}
