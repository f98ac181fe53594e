package org.estafette.format.hub;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.estafette.notice.Require;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * The name of a model or a data set on the Hub: {@code org/name} or {@code org/name@revision}.
 *
 * @param repository the part before the {@code @}
 * @param revision a branch, a tag or a commit
 */
public record HubName(String repository, String revision, boolean dataSet) {
  private static final String MAIN = "main";
  private static final String PART = "\\w[\\w.-]{0,95}";
  private static final Pattern REPOSITORY = Pattern.compile(PART + "/" + PART);
  private static final Pattern REVISION = Pattern.compile("\\w[\\w.+/-]{0,199}");
  private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}");

  /** The supported models that are older than organizations. Any other word is a folder. */
  private static final Map<String, String> ONE_WORD =
      Map.of(
          "gpt2", "openai-community",
          "gpt2-medium", "openai-community",
          "gpt2-large", "openai-community",
          "gpt2-xl", "openai-community",
          "distilgpt2", "distilbert");

  /**
   * Both parts become paths in the cache, so they are checked.
   *
   * @throws IllegalArgumentException if the Hub allows no such name
   */
  public HubName {
    Require.argument(
        isRepository(repository) && isRevision(revision),
        "%s@%s (expected org/name, and a branch, tag or commit)",
        repository,
        revision);
  }

  /** The name of a data set that a text spells; null if it spells none. */
  public static @Nullable HubName ofDataSet(String text) {
    HubName name = parse(text);
    return name == null ? null : new HubName(name.repository, name.revision, true);
  }

  /** The name that a path spells; null if it spells none, or if there is such a file or folder. */
  public static @Nullable HubName of(Path location) {
    HubName name = parse(Platform.current().fileNames().withSlashes(location));
    return name == null || Files.exists(location, LinkOption.NOFOLLOW_LINKS) ? null : name;
  }

  private static @Nullable HubName parse(String text) {
    int at = text.indexOf('@');
    String repository = at < 0 ? text : text.substring(0, at);
    String revision = at < 0 ? MAIN : text.substring(at + 1);
    boolean file = text.endsWith(".json") || text.endsWith(".safetensors");
    return !file && isRepository(repository) && isRevision(revision)
        ? new HubName(repository, revision, false)
        : null;
  }

  private static boolean isRepository(String text) {
    return ONE_WORD.containsKey(text)
        || (REPOSITORY.matcher(text).matches() && !text.contains("--") && !text.contains(".."));
  }

  private static boolean isRevision(String text) {
    return REVISION.matcher(text).matches() && !text.contains("..");
  }

  static boolean isCommit(String text) {
    return COMMIT.matcher(text).matches();
  }

  public HubName at(String other) {
    return new HubName(repository, other, dataSet);
  }

  /** Whether the revision is a commit, whose files never change. */
  public boolean isPinned() {
    return isCommit(revision);
  }

  /** Whether the revision is the one that a name without {@code @} means. */
  public boolean isLatest() {
    return revision.equals(MAIN);
  }

  /** The path of its page, with its organization; not every mirror knows names without one. */
  String qualified() {
    String organization = dataSet ? "datasets" : ONE_WORD.get(repository);
    return organization == null ? repository : organization + "/" + repository;
  }

  /** The name as users write it. */
  @Override
  public String toString() {
    return isLatest() ? repository : repository + "@" + revision;
  }
}
