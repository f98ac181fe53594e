package org.estafette.format.data.folder;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.hub.HubName;
import org.jspecify.annotations.Nullable;

/**
 * A data set on the Hub: {@code org/name[:subset][:split][@revision]}. The split may be a {@code
 * SplitSlice}.
 *
 * @param choice the words after the colons
 */
public record DataSetName(HubName hub, List<String> choice) {
  /** A colon that is not that of a slice. */
  private static final String COLON = ":(?![^\\[]*])";

  private static final Pattern FORM =
      Pattern.compile("([^:@\\[]+/[^:@\\[]+)(@[^:@]+)?([:\\[][^@\\p{Cc}]+|)(@[^:@]+)?");

  /** Matches names that end like a file's, so that a missing file is not looked up on the Hub. */
  private static final Pattern FILE = Pattern.compile("(?i)[^:@]*\\.(bin|zip|md|gz|zstd?)");

  /** The name that a text spells; null if it spells none, or if there is such a file or folder. */
  public static @Nullable DataSetName of(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()
        || exists(text)
        || (isFile(form.group(1)) && text.substring(form.end(1)).matches("(\\[.*)?"))) {
      return null;
    }
    String revision = (form.group(2) == null ? "" : form.group(2)) + text.substring(form.end(3));
    HubName hub = HubName.ofDataSet(form.group(1) + revision);
    List<String> words =
        form.group(3).isEmpty()
            ? List.of()
            : List.of(form.group(3).replaceFirst("^:", "").split(COLON, -1));
    return hub == null || words.size() > 2 || words.contains("")
        ? null
        : new DataSetName(hub, words);
  }

  private static boolean isFile(String text) {
    return DataFile.named(text) != DataFile.TEXT
        || FolderLayout.isText(text)
        || FILE.matcher(text).matches();
  }

  private static boolean exists(String text) {
    try {
      return Files.exists(TokenFileNames.resolve(Path.of(text)), LinkOption.NOFOLLOW_LINKS);
    } catch (InvalidPathException colonOnWindows) {
      return false;
    }
  }

  public DataSetName at(String revision) {
    return new DataSetName(hub.at(revision), choice);
  }

  /** The name as users write it. */
  @Override
  public String toString() {
    return hub.repository()
        + (choice.isEmpty() ? "" : ":" + String.join(":", choice))
        + (hub.isLatest() ? "" : "@" + hub.revision());
  }
}
