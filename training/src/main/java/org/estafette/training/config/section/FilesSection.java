package org.estafette.training.config.section;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.files}, with "auto" resolved.
 *
 * @param serveData whether nodes may fetch the run's data from its coordinator
 * @param cacheSize the most bytes that a machine's cache keeps
 */
public record FilesSection(boolean serveData, long cacheSize) {
  private static final Option<Optional<Boolean>> SERVE_DATA =
      Option.flag(
              "files.serve-data",
              true,
              "Let nodes fetch the run's data. \"auto\": " + whenServed() + ".")
          .or("auto");
  private static final Option<Long> CACHE_SIZE =
      Option.bytes(
              "files.cache-size",
              "50GB",
              "Limit on this machine's cache: fetched files, converted bases, tokens and libraries."
                  + " [bytes]")
          .in(Scope.MACHINE);

  public static final Keys KEYS =
      new Keys()
          .section("files", "How nodes get the model and the data (docs/files.md).")
          .add(SERVE_DATA, CACHE_SIZE);

  /** The service by which an extension decides {@code files.serve-data = auto}. */
  public interface Secrecy {
    boolean withholdsData(SectionReader values);

    /** When it does so, as a clause for the key's description. */
    String condition();
  }

  private static String whenServed() {
    List<String> all = Extensions.all(Secrecy.class).stream().map(Secrecy::condition).toList();
    return all.isEmpty() ? "yes" : "unless " + String.join(", or ", all);
  }

  public static FilesSection read(SectionReader v) {
    boolean secret = Extensions.any(Secrecy.class, s -> s.withholdsData(v));
    return new FilesSection(v.get(SERVE_DATA).orElse(!secret), v.get(CACHE_SIZE));
  }
}
